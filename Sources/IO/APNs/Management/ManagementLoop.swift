internal import CarillonHTTP2
import CarillonPrimitives
internal import Codes
internal import LiveActivity
internal import Loops

/// The thread for channel operations. It is separate from sending because it uses other hosts and ports, and parses
/// channel lists of up to 270 kB.
///
/// Threads: `perform` from any task; the sessions live on the thread `apns-manage`.
final class ManagementLoop: Sendable {
    private enum Command: Sendable {
        case perform(ChannelJob)
        case resolved(session: UInt64, Result<[SocketAddress], Fault>)
    }

    private static let commandsMax = 10_000
    private static let wakeupTag = UInt64.max

    private let contexts: Lock<[AppContext]>
    private let settings: APNsSettings
    private let resolver: Resolver
    private let thread: LoopThread
    private let commands: Mailbox<Command>
    private let stopping = Lock(false)
    let heartbeat: Heartbeat

    init(contexts: [AppContext], settings: APNsSettings, resolver: Resolver) {
        self.contexts = Lock(contexts)
        self.settings = settings
        self.resolver = resolver
        thread = LoopThread(name: "apns-manage")
        heartbeat = Heartbeat(thread.wakeup)
        commands = Mailbox(capacity: Self.commandsMax, wakeup: thread.wakeup)
    }

    func start() { thread.start { [self] in run() } }

    /// Adds apps whose channels this loop manages. They share no connection with the apps that it already has.
    func add(_ apps: [AppContext]) { contexts.withLock { $0 += apps } }

    /// Fails all pending operations with `apnsStopped`, and waits for the thread to end.
    func stop() {
        stopping.withLock { $0 = true }
        commands.close()
        thread.wakeup.signal()
        thread.join()
        var rest: [Command] = []
        commands.take(into: &rest)
        for case .perform(let job) in rest { job.fail(Fault(.apnsStopped)) }
    }

    /// Carries out a channel operation for an app, and returns APNs' answer. Throws if the app or channel ID is
    /// invalid, or if APNs refuses, cannot be reached or does not respond in time.
    func perform(_ operation: ChannelOperation, app: UInt16) async throws(Fault) -> ChannelAnswer {
        guard Int(app) < contexts.withLock({ $0.count }) else { throw Fault(.unknownApp) }
        switch operation {
        case .read(let channelID), .delete(let channelID):
            guard ChannelID.isValid(channelID) else { throw Fault(.badChannelID) }
        case .create, .list: break
        }
        let time = settings.connectTimeoutMilliseconds + settings.requestTimeoutMilliseconds
        let result = await withCheckedContinuation { (completion: ChannelJob.Completion) in
            let job = ChannelJob(
                operation: operation, app: app,
                deadlineMilliseconds: .now() + time,
                completion: completion)
            if !commands.post(.perform(job)) { job.fail(Fault(.apnsStopped)) }
        }
        return try result.get()
    }

    private func run() {
        let poller = Poller()
        poller.add(thread.wakeup.descriptor, tag: Self.wakeupTag)
        var sessions: [(session: ManagementSession, apps: [UInt16])] = []
        var byApp: [UInt16: ManagementSession] = [:]
        var batch: [Command] = []
        while !stopping.withLock({ $0 }) {
            let next = sessions.compactMap { $0.session.nextDeadline }.min()
            let wait = next.map { max(0, min($0 - BootTime.now(), 60_000)) } ?? 60_000
            var ready: [Poller.Readiness] = []
            poller.wait(milliseconds: Int32(wait)) { ready.append($0) }
            let now = Moment.now()
            for readiness in ready where readiness.tag != Self.wakeupTag {
                sessions[Int(Opening.tag(of: readiness.tag))].session.ready(readiness, now)
            }
            thread.wakeup.clear()
            heartbeat.beat()
            commands.take(into: &batch)
            // A job is posted only for a known app, so reading the apps after the commands finds a session for every
            // job.
            let known = contexts.withLock { $0 }
            for pair in makeSessions(known.dropFirst(byApp.count), first: sessions.count, poller) {
                sessions.append(pair)
                for app in pair.apps { byApp[app] = pair.session }
            }
            for command in batch {
                switch command {
                case .perform(let job): byApp[job.app]?.add(job)
                case .resolved(let number, let result): sessions[Int(number)].session.resolved(result, now)
                }
            }
            for pair in sessions { pair.session.advance(now) }
        }
        let now = Moment.now()
        for pair in sessions { pair.session.stop(now) }
    }

    /// What apps must have in common to share a `ManagementSession`: host, TLS trust, team and signing key. APNs binds
    /// a connection to one team (Docs/APNs.md 1.6).
    private struct SessionKey: Hashable {
        var endpoint: APNsEndpoint
        var serverName: String
        var caFile: String?
        var keyID: String
        var teamID: String
    }

    private func makeSessions(
        _ contexts: ArraySlice<AppContext>, first: Int, _ poller: Poller
    ) -> [(session: ManagementSession, apps: [UInt16])] {
        var order: [SessionKey] = []
        var groups: [SessionKey: [AppContext]] = [:]
        for context in contexts {
            let app = context.app
            let key = SessionKey(
                endpoint: app.manage, serverName: context.serverName(app.manage), caFile: app.caFile,
                keyID: app.keyID, teamID: app.teamID)
            if groups[key] == nil { order.append(key) }
            groups[key, default: []].append(context)
        }
        return order.enumerated().map { index, key in
            let members = groups[key] ?? []
            let session = ManagementSession(
                number: UInt64(first + index), endpoint: key.endpoint, contexts: members, settings: settings,
                poller: poller, memory: resolver.memory
            ) { [resolver, commands] session in
                let number = session.number
                return resolver.resolve(session.endpoint) { commands.post(.resolved(session: number, $0)) }
            }
            return (session, members.map(\.index))
        }
    }
}

extension Moment {
    /// Reads the wall clock and the boot clock.
    static func now() -> Moment {
        Moment(wallMilliseconds: Clock.wallMilliseconds(), bootMilliseconds: Clock.bootMilliseconds())
    }
}

extension BootTime {
    /// Reads the system's boot clock.
    static func now() -> BootTime { BootTime(milliseconds: Clock.bootMilliseconds()) }
}
