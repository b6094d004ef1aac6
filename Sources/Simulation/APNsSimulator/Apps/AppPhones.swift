internal import CarillonAPI
internal import CarillonSimulatedAPNs
internal import CarillonSimulatedFCM
internal import Codes
internal import LiveActivity
internal import Loops

/// The phones that run an app with the kit: executes their control commands and sends their requests.
///
/// Threads: the loop thread. Requests run elsewhere, because the node's response can depend on this simulator.
struct AppPhones {
    private struct Exchange: Sendable {
        let phone: Int
        let request: AppRequest
        let response: NodeLink.Response
    }

    static let countMax: Int = 1_000
    private static let requestsMax: Int = 32

    private let apps: [PhoneApp]
    /// A removed phone keeps its place, so that the others keep their numbers, and its app can still sign out.
    private var phones: [AppPhone] = []
    private let finished = Mailbox<Exchange>(capacity: requestsMax)
    private var underWay: Int = 0

    init(_ apps: [PhoneApp]) { self.apps = apps }

    var isEmpty: Bool { phones.isEmpty }
    private var present: [Int] { phones.indices.filter { !phones[$0].isRemoved } }

    /// Runs each app once. Returns whether a response has arrived, which may have changed a card.
    mutating func run(_ world: inout SimulatedAPNs, _ fcm: SimulatedFCM, now: Int64) -> Bool {
        var exchanges: [Exchange] = []
        finished.take(into: &exchanges)
        underWay -= exchanges.count
        for done in exchanges { phones[done.phone].handle(done.response, to: done.request, &world, now: now) }
        for index in phones.indices where !phones[index].isRemoved || phones[index].outbox.count > 0 {
            phones[index].run(&world, fcm, now: now)
            guard underWay < Self.requestsMax, phones[index].isRemoved || phones[index].isOnline(world, fcm),
                let request: AppRequest = phones[index].outbox.begin(now: now)
            else { continue }
            underWay += 1
            let link = phones[index].link
            let user = phones[index].user
            let device = phones[index].deviceID
            Task.detached { [finished] in
                let response: NodeLink.Response = await link.send(request, user: user, device: device)
                _ = finished.post(Exchange(phone: index, request: request, response: response))
            }
        }
        return !exchanges.isEmpty
    }

    /// Returns the fields of the command's response.
    mutating func execute(_ command: AppCommand, _ world: inout SimulatedAPNs, _ fcm: inout SimulatedFCM, now: Int64)
        throws(Fault) -> [JSONValue.Member]
    {
        let index: Int
        switch command {
        case .list(let phone, let limit):
            let chosen: [Int] = try phone.map { number throws(Fault) in [try existing(number)] } ?? present
            let report = AppReport(world: world, fcm: fcm, now: now)
            var list = SimulatedPhoneList()
            list.count = Int64(present.count)
            list.phones = chosen.suffix(limit).map { report.phone(phones[$0], number: $0) }
            return list.json.object ?? []
        case .add(let order, let change):
            var phone: AppPhone = try make(order, change, &world, &fcm, now: now)
            try phone.apply(change, &world, &fcm, now: now)
            phone.run(&world, fcm, now: now)
            for topic in order.topics { try phone.perform(.follow(topic, true), &world, &fcm, now: now) }
            index = phones.count
            phones.append(phone)
        case .set(let phone, let change):
            index = try existing(phone)
            try phones[index].apply(change, &world, &fcm, now: now)
        case .use(let phone, let action):
            index = try existing(phone)
            try phones[index].perform(action, &world, &fcm, now: now)
        }
        phones[index].run(&world, fcm, now: now)
        return AppReport(world: world, fcm: fcm, now: now).phone(phones[index], number: index).json.object ?? []
    }

    private func existing(_ phone: Int) throws(Fault) -> Int {
        guard phones.indices.contains(phone), !phones[phone].isRemoved else {
            throw Fault(.simulatorUnknown, "no such phone", at: "phone")
        }
        return phone
    }

    private func make(
        _ order: AppCommand.Order, _ change: AppCommand.Change, _ world: inout SimulatedAPNs,
        _ fcm: inout SimulatedFCM, now: Int64
    ) throws(Fault) -> AppPhone {
        guard let app = apps.first(where: { order.app == nil || order.app == $0.name }) else {
            throw Fault(.simulatorUnknown, "no such [app.NAME] for the simulator", at: "app")
        }
        guard present.count < Self.countMax else {
            throw Fault(.simulatorFull, "at most \(Self.countMax) phones can run an app")
        }
        guard app.servesAndroid || !order.isAndroid else {
            let advice: String = "set `fcm_key_file`, without `fcm_to_google`, and restart the node and the simulator"
            throw Fault(.simulatorCommand, "\(app.name) has no simulated Android; \(advice)", at: "platform")
        }
        let link = try NodeLink(app, url: order.url, token: order.token)
        let kit: AppPhone.Kit
        if order.isAndroid {
            try change.checkForAndroid()
            guard let token = try? fcm.addPhones(1, fid: false, online: true, otherProject: false).first else {
                throw Fault(.simulatorFull)
            }
            kit = .android(AndroidKit(token: token))
        } else {
            do throws(PopulationFault) {
                let type: String? = order.attributesType
                kit = .ios(
                    try IPhoneKit(bundleID: app.bundleID, attributesType: type, change.profile, in: &world, now: now))
            } catch { throw fault(error, "") }
        }
        // The IDs repeat after a restart, so that the node keeps no devices whose tokens the simulator has forgotten.
        let number: Int = phones.count { $0.app == app.name && $0.user == order.user } + 1
        let deviceID: String = order.deviceID ?? "\(order.isAndroid ? "android" : "iphone")-\(number)"
        var phone = AppPhone(
            app: app.name, user: order.user, deviceID: deviceID, link: link, kit: kit, hasKit: order.hasKit)
        if order.deviceID == nil, order.hasKit { phone.outbox.put(.removePredecessor) }
        return phone
    }
}
