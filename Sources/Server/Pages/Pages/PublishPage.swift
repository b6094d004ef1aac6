internal import CarillonAPI
internal import LiveActivity

/// A form for publishing by hand. The page has no rights of its own: it sends the producer token that the user types
/// in, and keeps that token only in memory.
struct PublishPage {
    private let data: PageData

    init(_ data: PageData) { self.data = data }

    var body: HTML {
        let apps = Set(data.statuses.flatMap(\.apps).map(\.name)).sorted()
        // With the simulator, the form is ready to start a card on the phone that the Phones page suggests.
        let app: String = data.phones?.apps.first { $0.linter != nil }?.name ?? ""
        var phone = SimulatedPhoneReport()
        phone.app = app
        let sample = SampleCard(apps: data.phones?.apps ?? [], phone: phone, now: data.now)
        let (name, user): (String, String) = app.isEmpty ? ("", "") : ("demo/1", "anna")
        let options: [HTML] = apps.map { "<option\($0 == app ? " selected" : "")>\($0)</option>" }
        let events: [HTML] = SampleCard.events.map { "<option value=\"\(sample.payload($0).pretty)\">\($0)</option>" }
        let put: String = sample.put(users: user.isEmpty ? [] : [user]).pretty
        return """
            <section class="head"><h1>Publish</h1>
            <p class="lead">Send a test call or event. An event is checked as you type.</p></section>
            <noscript><p class="none">This page needs JavaScript. On the command line, run
            <code>carillon put NAME STATE</code></p></noscript>
            <form id="publish" class="publish" autocomplete="off">
            <div class="fields">
            <p><label for="token">Producer token</label>
            <input id="token" type="password" required autocomplete="off" aria-describedby="token-note">
            <small id="token-note">Not stored. After <code>init</code>, it is in <code>data/token</code>.</small></p>
            <p><label for="app">App</label><select id="app">\(options)</select></p>
            <p><label for="kind">Kind</label><select id="kind"><option value="activities">activity</option>
            <option value="channels">channel</option></select></p>
            <p><label for="name">Name</label><input id="name" required maxlength="200" value="\(name)"></p>
            <p><label for="template">Template</label><select id="template">
            <optgroup label="Calls"><option value="\(put)" data-call="put">put</option>
            <option value="{}" data-call="end">end</option></optgroup>
            <optgroup label="Events">\(events)</optgroup></select></p>
            <p><label for="user">User (start event)</label><input id="user" maxlength="128" value="\(user)"></p>
            <p><label for="topics">Topics (start event)</label><input id="topics" placeholder="team.red, team.blue"></p>
            <p><label for="priority">Priority (event)</label><select id="priority"><option value="">default</option>
            <option>5</option><option>10</option></select></p>
            </div>
            <div class="pair">
            <div><p><label for="payload">Payload</label>
            <textarea id="payload" rows="18" spellcheck="false" required>\
            \(put)</textarea></p>
            <div class="row"><button id="send">Publish</button>
            <div id="result" role="status" aria-live="polite"></div></div></div>
            <div><figure class="phone"><figcaption><h2>Preview</h2></figcaption>
            <div class="card" id="preview"></div></figure>
            <div id="findings" role="status" aria-live="polite"></div></div>
            </div>
            </form>
            <form id="schema" class="publish" autocomplete="off">
            <h2>Generate a schema from Swift source</h2>
            <div class="pair">
            <p><label for="source">The app's ActivityAttributes, with the types they use</label>
            <textarea id="source" rows="6" spellcheck="false" required></textarea></p>
            <p><label for="schema-file">Schema to save as the app's <code>schema_file</code></label>
            <textarea id="schema-file" rows="6" readonly></textarea></p>
            </div>
            <div class="row"><button>Generate</button>
            <div id="schema-result" role="status" aria-live="polite"></div></div>
            </form>
            """
    }
}
