internal import CarillonAPI
package import Codes
package import LiveActivity

/// What the console knows about the simulator's phones.
package struct SimulatedPhones: Sendable {
    /// An app that sends to the simulator.
    package struct App: Sendable {
        let name: String
        /// The linter for sample cards; nil if the console may not publish them.
        let linter: PayloadLinter?

        package init(name: String, linter: PayloadLinter?) {
            self.name = name
            self.linter = linter
        }
    }

    /// The most phones that the Phones page shows: those that were added last.
    package static let shownMax: Int = 24
    package static let samplePrefix: String = "sample/"

    let apps: [App]
    /// The secret that each form of the Phones page must send back, to prevent cross-site request forgery.
    let formKey: String
    /// The simulator's response to its `phones` command; nil unless the Phones page is being rendered.
    package var listing: Result<JSONValue, Fault>?
    /// Why the form that the visitor just submitted had no effect; nil if it worked or there was none.
    package var refusal: Fault?

    var shown: [SimulatedPhoneReport] { (try? listing?.get()).map { SimulatedPhoneList(json: $0).phones } ?? [] }

    package init(apps: [App], formKey: String) {
        self.apps = apps
        self.formKey = formKey
    }
}
