import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonDelivery
import CarillonPrimitives
internal import LiveActivity

/// Passes requests to the simulated APNs, returns its answers to the nodes, and checks what devices show.
extension World {
    private var wall: Int64 { SimulatedClock.start + time }

    // MARK: Requests

    mutating func arrive(_ push: PushUnderWay) {
        guard appleWeather.isReached(by: push.node, at: time) || push.losesResponse else {
            return traceLoss(of: push, "an outage")
        }
        checkCeiling(push)
        let isChannel = push.destination.kind == .channel
        guard !isChannel || !checks.channels.isForeign(push.destination.address) else {
            return fail(.channelsAreOwn, nodes[push.node], "a broadcast went to a channel of another system")
        }
        if let sickness = links[push.appleConnection]?.sickness { return suffer(push, sickness) }
        var push = push
        push.isReset = appleWeather.resetsUntil > time
        // The node does not learn whether its request was carried out.
        if push.isReset, dice.chance(perMille: 500) {
            traceLoss(of: push, "a reset")
            return reset(push)
        }
        guard !isThrottled(push.destination) else { return refuse(push, 429, "TooManyRequests") }
        guard !isPutOff(push.destination) else { return refuse(push, 503, "ServiceUnavailable") }
        if story?.isUnavailable(String(decoding: push.destination.address, as: UTF8.self)) == true {
            return refuse(push, 503, "ServiceUnavailable")
        }
        if isChannel { noteBroadcast(push) }
        let isDenied = isChannel && denies(push.destination.address)
        let effects = apple.push(
            connection: push.appleConnection, stream: push.stream, app: push.destination.app, channel: isChannel,
            ordinary: push.destination.kind == .ordinaryToken,
            address: isDenied ? LostChannel.unknownID : push.destination.address,
            priority: push.item.priority, expiration: push.item.expirationSeconds, body: push.body, now: wall)
        for effect in effects { respondToPush(push, effect) }
        afterDelivery(nodes[push.node])
        planDelivery()
    }

    private mutating func suffer(_ push: PushUnderWay, _ sickness: AppleLink.Sickness) {
        // A start is not sent again once it may have arrived, and one that is put off may be ended first.
        if push.destination.kind == .startToken || push.destination.kind == .ordinaryToken {
            scheme.startsSufferedAt.append(time)
        }
        traceLoss(of: push, "a connection that \(sickness)")
        switch sickness {
        case .swallows: break
        case .responds500: refuse(push, 500, "InternalServerError")
        case .resets: reset(push)
        case .refuses:
            respondToPush(push, .reset(connection: push.appleConnection, stream: push.stream, isRefused: true))
        }
    }

    private func traceLoss(of push: PushUnderWay, _ cause: @autoclosure () -> String) {
        var address: String { String(decoding: push.destination.address.prefix(8), as: UTF8.self) }
        trace(nodes[push.node], "loses to \(cause()): \(address) \(String(decoding: push.body, as: UTF8.self))")
    }

    private mutating func refuse(_ push: PushUnderWay, _ status: Int, _ reason: String) {
        let refusal = AppleResponse(status: status, reason: reason)
        respondToPush(push, .response(connection: push.appleConnection, stream: push.stream, refusal))
    }

    private mutating func reset(_ push: PushUnderWay) {
        let news = AppleNews.reset(push.id, isRefused: false)
        plan(.apple(push.node, run: push.run, news), after: appleWeather.latency(&dice))
    }

    private mutating func respondToPush(_ push: PushUnderWay, _ effect: AppleEffect) {
        let back = appleWeather.latency(&dice)
        let node = nodes[push.node]
        let run = push.run
        switch effect {
        case .response(_, _, let response):
            hash.mix(response.status)
            trace(node, "APNs says \(response.status) \(response.reason ?? "") to \(push.item.sequence)")
            if response.status == 200 { noteAccepted(push) } else { noteRefused(push, response) }
            guard !push.losesResponse else { return }
            guard !push.isReset else { return reset(push) }
            let read = ProviderResponse(
                status: UInt16(response.status), reason: response.reason.map { Reason($0) },
                sinceMilliseconds: response.sinceMilliseconds.map(WallTime.init(milliseconds:)))
            plan(.apple(node.index, run: run, .answered(push.id, read)), after: back)
        case .reset(_, _, let isRefused):
            if isRefused { takeBackIfStart(push) }
            plan(.apple(node.index, run: run, .reset(push.id, isRefused: isRefused)), after: back)
        case .streams(_, let count): plan(.apple(node.index, run: run, .streams(push.connection, count)), after: back)
        case .cut(let number): cutApple(node, number)
        case .goAway(_, let last, let reason):
            let above = links[push.appleConnection]?.above(last) ?? []
            plan(
                .apple(node.index, run: run, .goAway(push.connection, reason: reason, unprocessed: above)), after: back)
        }
    }

    private mutating func takeBackIfStart(_ refused: PushUnderWay) {
        guard refused.item.event == .start, let state = EventMark(in: refused.body) else { return }
        let partition: UInt16? = nodes[refused.node].partitions[refused.item.keyHandle]
        checks.deliveries.refusedStart(carrying: half(state, isChannel: false), refused.item, in: partition)
    }

    private mutating func noteRefused(_ push: PushUnderWay, _ response: AppleResponse) {
        takeBackIfStart(push)
        guard let mark = EventMark(of: push.item) else { return }
        checks.receipts.refused(half(mark, isChannel: push.destination.kind == .channel), response.reason ?? "")
    }

    private mutating func noteAccepted(_ push: PushUnderWay) {
        if let story { return deliver(push, to: story) }
        noteArrival(push)
        if scheme.plan == .fallbacks { checkAlert(push) }
        // The outcome of an end depends on the end, not on the update with its alert.
        guard !push.item.isSignOutEnd, push.item.endAlert != .isThisUpdate, let mark = EventMark(of: push.item) else {
            return
        }
        if scheme.plan == .audiences { noteAcceptedForFans(push, mark) }
        let own = half(mark, isChannel: push.destination.kind == .channel)
        if !push.item.isRepeatedEnd { checks.receipts.accepted(own, push) }
        if let problem = checks.receipts.contradiction(of: own) { fail(problem.0, nodes[push.node], problem.1) }
        noteReached(push.destination, own)
        for phone in audience[push.destination] ?? [] { phone.recordAccepted(mark.number) }
    }

    /// Breaks a connection. The node notices almost at once; requests already written still reach APNs.
    mutating func cutApple(_ node: SimulatedNode, _ number: UInt64) {
        guard let link = links[number], !link.isClosed, node.run == link.run else { return }
        close(node, link.connection)
        plan(.apple(node.index, run: link.run, .closed(link.connection)), after: dice.between(1, 20))
    }

    mutating func close(_ node: SimulatedNode, _ id: LinkID) {
        guard let number = node.connections.removeValue(forKey: id) else { return }
        links[number] = nil
    }

    // MARK: News for the sending loops

    mutating func receive(_ node: SimulatedNode, _ news: AppleNews) {
        guard !node.loopThread.isStill(at: time) else {
            return agenda.plan(.apple(node.index, run: node.run, news), at: node.loopThread.stillUntil)
        }
        if case .opened(let id) = news {
            let number = apple.open(manage: false, now: wall)
            node.connections[id] = number
            links[number] = AppleLink(node: node.index, run: node.run, connection: id)
        } else if case .answered(let id, _) = news, node.loop.awaits(id) {
            checks.receipts.read(id, node: node.index, run: node.run)
            recordResponse(to: id, by: node)
        } else if case .reset(let id, isRefused: true) = news {
            recordResponse(to: id, by: node)
        }
        node.receive(news, at: time)
        carryOutSending(node)
    }

    // MARK: Channels

    mutating func manage(_ node: SimulatedNode, _ intent: UInt64, app: UInt16, _ operation: ChannelOperation) {
        var channelID: [UInt8]?
        let kind: ManagementUnderWay.Kind
        switch operation {
        case .create(let policy): kind = .create(stored: policy == .mostRecent)
        case .read(let id):
            kind = .read
            channelID = id
        case .delete(let id):
            kind = .delete
            channelID = id
        case .list: kind = .list
        }
        let request = ManagementUnderWay(
            node: node.index, run: node.run, intent: intent, app: app, kind: kind, channelID: channelID,
            losesResponse: dice.chance(perMille: appleWeather.lostResponsesPerMille * 3))
        trace(node, "manages \(kind)")
        plan(.manage(request), after: appleWeather.latency(&dice))
    }

    mutating func arrive(_ request: ManagementUnderWay) {
        let node = nodes[request.node]
        let run = request.run
        guard appleWeather.isReached(by: node.index, at: time) else {
            return plan(
                .managed(node.index, run: run, intent: request.intent, nil, kind: request.kind),
                after: dice.between(50, 500))
        }
        if case .delete = request.kind, checks.channels.isForeign(request.channelID) {
            return fail(.channelsAreOwn, node, "a channel of another system was deleted")
        }
        if case .create = request.kind { makeForeignChannels(request.app) }
        let stream = node.openManagementStream()
        let (method, all, body) = Self.words(request.kind)
        let effects = apple.manage(
            connection: node.managing, stream: stream, app: request.app, method: method, all: all,
            channelID: denies(request.channelID) ? LostChannel.unknownID : request.channelID,
            body: body, now: wall)
        var response: AppleResponse?
        for effect in effects {
            switch effect {
            case .response(_, _, let given): response = given
            // A real node connects again, and gives up on a request that gets no response.
            case .goAway, .cut: node.managing = apple.open(manage: true, now: wall)
            case .reset, .streams: break
            }
        }
        let heard: AppleResponse? = request.losesResponse ? nil : response
        plan(
            .managed(node.index, run: run, intent: request.intent, heard, kind: request.kind),
            after: heard == nil ? 2_000 : appleWeather.latency(&dice))
    }

    /// Another system makes channels in the same bundle, one of each policy, whenever the cluster makes one.
    private mutating func makeForeignChannels(_ app: UInt16) {
        for isStored in [false, true] {
            guard let id = apple.addForeignChannel(app: app, isStored: isStored, now: wall) else { continue }
            checks.channels.madeElsewhere(id)
        }
    }

    private static func words(_ kind: ManagementUnderWay.Kind) -> (method: String, all: Bool, body: String) {
        switch kind {
        case .create(let stored):
            ("POST", false, "{\"message-storage-policy\":\(stored ? 1 : 0),\"push-type\":\"LiveActivity\"}")
        case .read: ("GET", false, "")
        case .delete: ("DELETE", false, "")
        case .list: ("GET", true, "")
        }
    }

    mutating func noteReceived(
        _ node: SimulatedNode, _ intent: UInt64, _ response: AppleResponse?, _ kind: ManagementUnderWay.Kind
    ) {
        post(.input(.channel(.answered(intent: intent, response: Self.meaning(response, kind)))), to: node)
    }

    private static func meaning(_ response: AppleResponse?, _ kind: ManagementUnderWay.Kind) -> ChannelAnswer {
        guard let response else { return .lost(reason: "time-out") }
        guard response.status < 300 else {
            let reason = response.reason ?? "HTTP \(response.status)"
            if reason == "ChannelNotRegistered" { return .missing }
            if case .delete = kind, reason == "BadPath" { return .missing }
            if case .create = kind, response.status >= 500, response.status != 503 { return .lost(reason: reason) }
            return response.status == 429 || response.status >= 500
                ? .unavailable(reason: reason) : .refused(reason: reason)
        }
        switch kind {
        case .create: return response.channelID.map { .created(channelID: $0) } ?? .lost(reason: "no channel ID")
        case .read: return .policy(response.isStored ? .mostRecent : .none)
        case .delete: return .deleted
        case .list: return .listed(response.channelIDs)
        }
    }

    // MARK: Devices

    mutating func planDelivery() {
        guard let next = apple.nextArrivalMilliseconds else { return }
        let at = max(next - SimulatedClock.start, time)
        guard at < deliveryAt else { return }
        deliveryAt = at
        agenda.plan(.deliver, at: at)
    }

    mutating func deliver() {
        guard deliveryAt <= time else { return }
        deliveryAt = .max
        apple.advance(to: wall)
        afterDelivery(nil)
        planDelivery()
    }

    /// Checks that no device has gone back to an older state or rung twice.
    private mutating func afterDelivery(_ node: SimulatedNode?) {
        takeStarted()
        while apple.wentBack > 0 {
            if apple.excusesStoredBroadcast(among: phones.map(\.activity)) {
                report.excusedStepsBack += 1
                continue
            }
            let culprit = apple.culprit(among: phones.map(\.activity), alerted: false)
            let isAtCeiling: Bool = report.excusedStepsBack == AppleSide.excusedStepsMax
            let ceiling: String =
                isAtCeiling ? " after \(report.excusedStepsBack) excused steps, the most for a run" : ""
            return fail(.deviceNeverGoesBack, node, "\(describe(activity: culprit)) went back\(ceiling)")
        }
        if apple.alertedTwice > 0 {
            let culprit = apple.culprit(among: phones.map(\.activity), alerted: true)
            fail(.alertsOnce, node, "\(describe(activity: culprit)) rang twice for one event")
        }
    }

    private func describe(activity: Int?) -> String {
        guard let phone = phones.first(where: { $0.activity == activity }) else { return "a device" }
        let state = String(decoding: apple.shown(activity: phone.activity).state, as: UTF8.self)
        return "a device of name \(phone.producer)#\(phone.instance), which shows \(state),"
    }

    private mutating func noteArrival(_ push: PushUnderWay) {
        let isNewest = checks.arrived(push.item, at: push.destination)
        for phone in audience[push.destination] ?? [] {
            phone.noteArrival(isNewest: isNewest, isBroadcast: push.destination.kind == .channel, at: time)
        }
    }
}
