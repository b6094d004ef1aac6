public import Codes
public import Configuration
internal import Gateway
internal import LiveActivity

/// The schemas against which each app's events are checked: `schema_file` and `attributes_types` of [app.NAME].
public struct AppSchemas: Sendable {
    /// For each app the linters of its names.
    let linters: AppLinters

    /// Reads the schema files. Throws `configuration-unreadable`, `schema-unreadable` or `schema-type-unknown` with the
    /// place.
    public init(_ settings: Settings) throws(Fault) {
        var apps: [[AppLinters.Rule]] = []
        for app in settings.apps { apps.append(try Self.rules(app)) }
        linters = AppLinters(apps)
    }

    /// Everything that is wrong with the schema files.
    public static func faults(_ settings: Settings) -> [Fault] {
        settings.apps.compactMap { app in
            do throws(Fault) {
                _ = try rules(app)
                return nil
            } catch { return error }
        }
    }

    private static func rules(_ app: AppSettings) throws(Fault) -> [AppLinters.Rule] {
        // The stamp is put in later: aps.timestamp may be missing.
        let inspector = PayloadInspector()
        guard let bytes = try app.readSchemaFile() else {
            return [AppLinters.Rule(linter: PayloadLinter(inspector: inspector))]
        }
        let schemas = try SchemaSet(reading: bytes, place: app.schemaFile)
        let place = "app.\(app.name).attributes_types"
        let any = AppLinters.Rule(linter: PayloadLinter(inspector: inspector, schemas: schemas))
        var rules: [AppLinters.Rule] = []
        for text in app.attributesTypes {
            guard text != "*" else { return rules + [any] }
            let sign = text.lastIndex(of: "=")
            let name = sign.map { String(text[text.index(after: $0)...]) } ?? text
            let prefix = sign.map { Array(text[..<$0].utf8) } ?? []
            let only = try schemas.only(name, place: place)
            rules.append(AppLinters.Rule(prefix: prefix, linter: PayloadLinter(inspector: inspector, schemas: only)))
        }
        return rules + [any]
    }
}
