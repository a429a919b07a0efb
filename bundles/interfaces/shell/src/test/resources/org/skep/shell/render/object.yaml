- ID: n1
  Spec:
    Labels:
      disk: ssd
      zone: a
    Name: alpha
  Version: 7
