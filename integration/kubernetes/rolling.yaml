# For the event pods_rolled. A pod goes on serving after its deletion, as one does that waits for its clients.
apiVersion: apps/v1
kind: Deployment
metadata: {name: rolling}
spec:
  replicas: 4
  selector: {matchLabels: {app: rolling}}
  template:
    metadata: {labels: {app: rolling}}
    spec:
      terminationGracePeriodSeconds: 3600
      containers: [{name: web, image: responder, lifecycle: {preStop: {sleep: {seconds: 3600}}}}]
---
apiVersion: v1
kind: Service
metadata: {name: rolling}
spec:
  {type: LoadBalancer, externalTrafficPolicy: Local, ipFamilyPolicy: RequireDualStack, selector: {app: rolling}, ports: [{port: 80}]}
