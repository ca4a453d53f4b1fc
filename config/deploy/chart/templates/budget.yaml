apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorate
spec:
  # An unready pod may still vote, so the budget keeps its default policy for those.
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: quorate}
