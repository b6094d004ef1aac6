@testable import CarillonConfiguration

extension Settings {
    /// The default file as it is once a user has removed the # before every setting and section.
    static var uncommentedDefaultFile: String {
        defaultFile.replacing(/(?m)^# (\w+ = .+|\[environment\.\w+\])$/) { $0.output.1 }
    }
}
