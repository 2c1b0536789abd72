apiVersion: v2
name: holdfast
description: Services of type LoadBalancer whose connections survive changes of workers, pods and the balancer
version: 0.5.0 # packaging/release sets this to the programs' version
kubeVersion: ">=1.30.0-0"
