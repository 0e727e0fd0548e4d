# The repositories that evctl fleet run checks, as git clone takes them.
# To name an owner where the contract and CODEOWNERS name none: - {address: ADDRESS, owner: "@acme/orders"}
repositories:
<%- range .Repositories %>
  - <% printf "%q" . %>
<%- end %>
# Kafka brokers, to list the consumer groups that no contract declares.
# brokers: [HOST:PORT]
