- Hostname: alpha
  ID: n1
  Labels: disk=ssd,zone=a
  ManagerStatus: Leader
- Hostname: beta
  ID: n2
  Labels: ''
  ManagerStatus: ''
