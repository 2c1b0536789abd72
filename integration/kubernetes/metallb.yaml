# A site with two racks, for the test `racks`.
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: public}
spec:
  addresses: [203.0.113.0/28]
  avoidBuggyIPs: true
  serviceAllocation: {namespaces: [default]}
---
apiVersion: metallb.io/v1beta1
kind: Community
metadata: {name: names}
spec:
  communities: [{name: web, value: "64601:80"}]
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: {name: all}
spec:
  communities: [web, "large:64601:2:3"]
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: rack-a}
spec:
  myASN: 64601
  peerASN: 64601
  peerAddress: 192.0.2.1
  bfdProfile: fast
  passwordSecret: {name: rack-a}
  nodeSelectors: [{matchLabels: {rack: a}}]
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: other-racks}
spec:
  myASN: 4200000000
  peerASN: 64601
  peerAddress: 198.51.100.254
  ebgpMultiHop: true
  bfdProfile: fast
  holdTime: 30s
  nodeSelectors: [{matchExpressions: [{key: rack, operator: NotIn, values: [a]}]}]
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: switched-off}
spec:
  myASN: 64512
  peerASN: 64602
  peerAddress: 192.0.2.2
