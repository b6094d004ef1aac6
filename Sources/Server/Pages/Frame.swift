package import CarillonAPI
package import Codes
internal import LiveActivity

/// The layout that all pages share: head, navigation and footer.
struct Frame {
    enum Place: String, CaseIterable {
        case now, phones, names, devices, topics, scheduled, why, log, apns, cluster, publish

        var title: HTML {
            switch self {
            case .now: "Overview"
            case .names: "Activities"
            case .devices: "Devices"
            case .topics: "Topics"
            case .scheduled: "Scheduled"
            case .why: "Why?"
            case .log: "Log"
            case .apns: "APNs"
            case .cluster: "Cluster"
            case .publish: "Publish"
            case .phones: "Phones"
            }
        }

        var address: String { self == .now ? Page.home : Page.root + rawValue }
    }

    let data: PageData?
    let place: Place?
    let title: String
    /// The command line that shows the same information.
    let command: String
    /// Whether the page refreshes itself in the browser.
    let isLive: Bool

    init(_ data: PageData?, _ place: Place?, title: String, command: String, isLive: Bool = true) {
        self.data = data
        self.place = place
        self.title = title
        self.command = command
        self.isLive = isLive
    }

    /// The HTTP response with the whole page: `body` inside the shared layout.
    func response(_ body: HTML, status: Int = 200) -> HTTPResponse {
        let page: HTML = """
            <!doctype html>
            <html lang="en"\(isLive ? " data-live" : "" as HTML)>
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="color-scheme" content="light dark">
            <title>\(title) – Carillon</title>
            <link rel="icon" href="/console/icon.svg" type="image/svg+xml">
            <link rel="stylesheet" href="/console/console.css">
            <script src="/console/console.js" defer></script>
            \(isLive ? "<noscript><meta http-equiv=\"refresh\" content=\"10\"></noscript>" : "" as HTML)
            </head>
            <body>
            <a class="skip" href="#main">Skip to content</a>
            \(header)
            <main id="main">
            \(body)
            </main>
            \(footer)
            </body>
            </html>

            """
        return HTTPResponse(
            status, Array(page.text.utf8), contentType: "text/html; charset=utf-8",
            header: Self.protection + [.init("Cache-Control", "no-store")])
    }

    private var header: HTML {
        let places = Place.allCases.filter { $0 != .phones || data?.phones != nil }.map { place -> HTML in
            let mark: HTML = place == self.place ? " aria-current=\"page\"" : ""
            let title: HTML = place == .apns ? "\((data?.platform() ?? .ios).services)" : place.title
            return "<li><a href=\"\(place.address)\"\(mark)>\(title)</a></li>"
        }
        return """
            <header class="top">
            <a class="brand" href="/"><img src="/console/icon.svg" alt="" width="26" height="26">Carillon</a>
            <nav aria-label="Views"><ul>\(places)</ul></nav>
            </header>
            """
    }

    private var footer: HTML {
        let name = data?.statuses.first?.cluster?.name ?? ""
        let node: HTML = "<span id=\"node\">\(data?.own ?? "")</span>"
        let seen: HTML =
            data.map {
                "<p>\(name), from \(node) at \(Format.time($0.now))<span id=\"live\"></span></p>"
            } ?? ""
        let terminal: HTML = command.isEmpty ? "" : "<p>Command line: <code>\(command)</code></p>"
        return "<footer>\(terminal)\(seen)</footer>"
    }

    /// Security headers: load only the console's own files, and forbid framing and cross-origin reads. Browsers attach
    /// the reader's token even to requests that other sites trigger.
    static let protection: [HTTPResponse.Field] = [
        .init(
            "Content-Security-Policy",
            "default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self'; connect-src 'self'; "
                + "form-action 'self'; base-uri 'none'; frame-ancestors 'none'"),
        .init("X-Content-Type-Options", "nosniff"), .init("Referrer-Policy", "no-referrer"),
        .init("Cross-Origin-Resource-Policy", "same-origin"), .init("Cross-Origin-Opener-Policy", "same-origin"),
    ]
}

extension HTTPResponse {
    /// An error page for the fault.
    package init(page fault: Fault) {
        let status = fault.code.httpStatus
        let text = fault.detail.isEmpty ? "" : fault.detail
        let detail: HTML = text.isEmpty ? "" : "<p class=\"lead\">\(.prose(text))</p>"
        let signIn: String = """
            Reload this page, and enter any user name. The password is in `data/console-password`. For a container, \
            run `docker exec carillon cat /var/lib/carillon/single/data/console-password`, or set \
            `CARILLON_CONSOLE_PASSWORD`. Without that file, create a password with \
            `carillon keys new --role reader --http NAME`.
            """
        let body: HTML = """
            <section class="answer">
            <p class="question">\(fault.code.id)</p>
            <h1>\(.prose(fault.code == .tokenMissing ? "Sign in to the console" : fault.code.meaning))</h1>
            \(detail)<p class="advice">\(.prose(status == 401 ? signIn : fault.whileReading.code.action))</p>
            </section>
            """
        // For status 429 and 5xx the error page refreshes itself, so that it recovers after an overload or a failover.
        let isLive: Bool = status == 429 || status >= 500
        let command: String = status == 401 ? "" : "carillon errors \(fault.code.slug)"
        self = Frame(nil, nil, title: status == 401 ? "Sign in" : "Error", command: command, isLive: isLive)
            .response(body, status: status)
        // This makes the browser ask for a name and a password; the token is the password.
        if status == 401 { header.append(.init("WWW-Authenticate", "Basic realm=\"Carillon\", charset=\"UTF-8\"")) }
    }
}
