internal import CarillonAPI
internal import Codes

/// The Lock Screens of the simulator's phones, and a form that adds one.
struct PhonesPage {
    let simulator: SimulatedPhones
    let data: PageData

    var body: HTML {
        switch simulator.listing {
        case .success(let listing)?: return phones(SimulatedPhoneList(json: listing))
        case .failure(let fault)?:
            let words: HTML = """
                \(fault.place): \(fault.detail). This page needs a simulator that runs beside this node, with the same \
                <code>simulator.control_socket</code>.
                """
            return .answer("bad", about: "Simulated phones", "The simulator is not responding", words)
        case nil: return ""
        }
    }

    private func phones(_ listing: SimulatedPhoneList) -> HTML {
        let phones: [SimulatedPhoneReport] = listing.phones
        let screens: [HTML] = phones.map { phone in
            let id: [String] = [phone.app, phone.user, phone.deviceID]
            let found = Diagnosis(data, text: phone.holder)
            let own: Diagnosis.Group? = found.groups.first { $0.report?.device.id == id }
            let causes: [DiagnosisFinding] = own?.findings.filter { $0.isCause && $0.reason != "dismissed" } ?? []
            let isOff: Bool = found.keys.contains { $0.app == phone.app && $0.hasUnidentifiedCards }
            return PhoneScreen(
                phone: phone, simulator: simulator, causes: causes, hasUnidentifiedCards: isOff, now: data.now
            ).body
        }
        var lead: HTML = "Start a sample card, or publish a start for a phone's user or topic."
        if phones.isEmpty {
            lead = "Add a phone, then start a sample card on it. The simulator forgets its phones when it restarts."
        }
        if listing.count > phones.count {
            lead = "These are the last \(Int64(phones.count)) of \(Format.count(listing.count, "phone"))."
        }
        let refusal: String = simulator.refusal.map { $0.detail.capitalisedFirst + "." } ?? ""
        return """
            <div class="head"><h1>Simulated phones</h1><p class="lead">\(lead)</p>
            <p id="refusal" role="alert">\(.prose(refusal))</p></div>
            <div class="bench">\(form(isFirst: phones.isEmpty))<div class="handsets">\(screens)</div></div>
            """
    }

    private func form(isFirst: Bool) -> HTML {
        let apps: [HTML] = simulator.apps.map { "<option>\($0.name)</option>" }
        let app: HTML =
            apps.count > 1
            ? "<div><label for=\"app\">App</label><select id=\"app\" name=\"app\">\(apps)</select></div>"
            : "<input type=\"hidden\" name=\"app\" value=\"\(simulator.apps.first?.name ?? "")\">"
        return """
            <form class="add" method="post" action="\(PhoneForm.address)">
            <input type="hidden" name="key" value="\(simulator.formKey)">
            <div><label for="user">User</label><input id="user" name="user" value="\(isFirst ? "anna" : "")" \
            required maxlength="128" autocomplete="off" autocapitalize="off"></div>
            <div><label for="topics">Topics, comma-separated</label><input id="topics" name="topics" \
            placeholder="team.red, team.blue" maxlength="2000" autocomplete="off" autocapitalize="off"></div>
            \(app)<div><label for="platform">Platform</label><select id="platform" name="platform">
            <option value="ios">iPhone</option><option value="android">Android</option></select></div>
            <button name="do" value="add">Add phone</button></form>
            """
    }
}
