import CarillonConfiguration
import Wire

/// Chooses the settings that decide whether a node may own shards.
extension Settings {
    var outline: SettingsOutline {
        var values: [String: String] = [:]
        for producer in producers { values["producer.\(producer.name)"] = "" }
        for app in apps {
            values["app.\(app.name)"] = ""
            values["app.\(app.name).bundle_id"] = app.bundleID
            values["app.\(app.name).environment"] = app.environment.rawValue
        }
        return SettingsOutline(values)
    }
}
