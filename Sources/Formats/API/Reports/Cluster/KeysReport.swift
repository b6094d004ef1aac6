/// The CURVE keys that a node allows for one caller, and the connections that use each.
package struct KeysReport: TypedReport {
    package struct Entry: TypedReport {
        package var role: String = ""
        package var publicKey: String = ""
        package var connections: Int = 0

        package init() {}

        package init(role: String, publicKey: String, connections: Int) {
            self.role = role
            self.publicKey = publicKey
            self.connections = connections
        }

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("role", &role)
            fields.field("public_key", &publicKey)
            fields.field("connections", &connections)
        }
    }

    package var node: String = ""
    package var ownKey: String = ""
    package var keys: [Entry] = []

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("node", &node)
        fields.field("own_key", &ownKey)
        fields.field("keys", &keys)
    }
}
