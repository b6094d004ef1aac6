package import CarillonConfiguration
internal import CarillonGateway
package import Codes
internal import LiveActivity

/// The schemas against which each app's events are checked: `schema_file` and `attributes_types` of [app.NAME].
package struct AppSchemas: Sendable {
    /// For each app, the linters and the key prefixes that they apply to.
    let linters: AppLinters
    /// A hash of each app's schema file, under the key `app.NAME.schema_file`. Nodes compare these to find differences.
    let marks: [(key: String, mark: String)]

    /// Reads the schema files. Throws `configuration-unreadable`, `schema-unreadable` or `schema-type-unknown`.
    package init(_ settings: Settings) throws(Fault) {
        var apps: [[AppLinters.Rule]] = []
        var marks: [(key: String, mark: String)] = []
        for app in settings.apps {
            let bytes = try app.readSchemaFile()
            apps.append(try Self.rules(app, bytes))
            // An app without a schema file gets the value "none". A missing entry would not count as a difference
            // between nodes.
            marks.append(("app.\(app.name).schema_file", bytes.map { Settings.mark(of: $0) } ?? "none"))
        }
        self.marks = marks
        linters = AppLinters(apps)
    }

    /// Everything that is wrong with the schema files.
    package static func faults(_ settings: Settings) -> [Fault] {
        settings.apps.compactMap { app in
            do throws(Fault) {
                _ = try rules(app, app.readSchemaFile())
                return nil
            } catch { return error }
        }
    }

    private static func rules(_ app: AppSettings, _ bytes: [UInt8]?) throws(Fault) -> [AppLinters.Rule] {
        guard let bytes else { return [AppLinters.Rule(linter: linter(nil))] }
        let schemas = try SchemaSet(reading: bytes, place: app.schemaFile)
        let place = "app.\(app.name).attributes_types"
        let any = AppLinters.Rule(linter: linter(schemas))
        var rules: [AppLinters.Rule] = []
        for text in app.attributesTypes {
            guard text != "*" else { return rules + [any] }
            let sign = text.lastIndex(of: "=")
            let name = sign.map { String(text[text.index(after: $0)...]) } ?? text
            let prefix = sign.map { Array(text[..<$0].utf8) } ?? []
            rules.append(AppLinters.Rule(prefix: prefix, linter: linter(try schemas.only(name, place: place))))
        }
        return rules + [any]
    }

    /// Carillon adds `aps.timestamp` later, so a payload may omit it. It may also have keys for another app version.
    private static func linter(_ schemas: SchemaSet?) -> PayloadLinter {
        var linter = PayloadLinter(inspector: PayloadInspector(), schemas: schemas)
        linter.warnsOfMisspelledKeys = true
        return linter
    }
}
