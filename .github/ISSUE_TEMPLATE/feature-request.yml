name: Feature request
description: Describe a use case that the library does not cover.
labels: [enhancement]
body:
  - type: textarea
    id: problem
    attributes:
      label: Use case
      description: What do you want to achieve, and how do you work around the gap today?
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: Proposal
      description: How would the feature look in code or configuration?
