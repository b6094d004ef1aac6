import CarillonAPI
import Codes
import Foundation
import LiveActivity
import Testing
import Wire

@testable import CarillonNode

/// The event log's flood control, retention and file.
@Suite struct LogBookTests {
    private static let start: Int64 = 1_800_000_000_000
    private static let hour: Int64 = LogCount.hourMilliseconds

    private func refusal(_ name: String, _ code: Code = .lintFailed, app: String = "shop", after: Int64 = 0)
        -> LoggedEvent
    {
        let subject = RequestSubject(
            command: RequestSubject.publish, key: Key(app: app, kind: .activity, name: name), user: "anna")
        return LoggedEvent(Nack(code, sequence: nil), of: subject, by: "server", at: Self.start + after)
    }

    private func sampler(_ events: [LoggedEvent]) -> LogSampler {
        var sampler = LogSampler()
        sampler.apps = ["shop"]
        for event in events { sampler.add(event) }
        return sampler
    }

    private func book(_ events: [LoggedEvent], keep: Int64 = 12 * hour) -> LogBook {
        var (book, sampler): (LogBook, LogSampler) = (LogBook(activityKeepMilliseconds: keep), sampler(events))
        book.add(sampler.takeBatch(now: Self.start))
        _ = book.takeChange()
        return book
    }

    private func report(_ book: LogBook, _ view: LogQuery.View = .entries, _ edit: (inout LogQuery) -> Void = { _ in })
        -> LogReport
    {
        var query = LogQuery(view)
        edit(&query)
        return LogReport(json: book.document(for: query, node: "n1", isOnDisk: false, now: Self.start))
    }

    @Test func aLaterAcceptanceNeitherRedatesNorRevivesARefusal() {
        var revision = refusal("ride")
        (revision.time, revision.count, revision.order) = (Self.start + 60_000, 0, .beforeAccepted)
        var (knowing, erased, later) = (book([refusal("ride")]), book([]), sampler([]))
        later.revise(revision)
        let batch = later.takeBatch(now: revision.time)
        knowing.add(batch)
        erased.add(batch)
        #expect(knowing.refusals.all.map(\.time) == [Self.start])
        #expect(knowing.refusals.all.map(\.order) == [.beforeAccepted])
        #expect(erased.refusals.all.isEmpty)
    }

    @Test func aFloodBecomesSamplesWhoseCountsAddUp() {
        let book: LogBook = book((0..<3_000).map { refusal("order/\($0 % 1_000)") } + [refusal("rare", .notAllowed)])
        #expect(book.entries.count == LogSampler.samplesPerMinute + 1 && book.entries.last?.name == "rare")
        #expect(report(book).totals.map(\.count) == [3_000, 1])
        #expect(report(book, .refusals).entries.map(\.count) == [1, 3_000])
        #expect(report(book, .latest) { $0.names = ["order/777"] }.entries.map(\.count) == [3])
    }

    @Test func inventedAppsAreOneCause() {
        let book: LogBook = book((0..<100).map { refusal("order/1", .unknownApp, app: "app\($0)") })
        #expect(book.entries.count == LogSampler.samplesPerMinute)
        #expect(book.entries[0].about == "app0" && book.entries[0].user.isEmpty)
        #expect(report(book) { $0.app = "shop" }.entries.count == book.entries.count)
    }

    @Test func aLongFloodKeepsItsStartItsCountAndRareEntries() {
        var book: LogBook = book([refusal("rare", .notAllowed)])
        book.add(.init(entries: (1...8_000).map { refusal("order/\($0)", after: $0 * 1_000) }))
        #expect(book.entries.count <= LogBook.entriesMax && book.takeChange() == .rewrite)
        #expect(book.entries.prefix(2).map(\.name) == ["rare", "order/1"] && book.entries.last?.name == "order/8000")
        #expect(book.entries.map(\.count).reduce(0, +) == 8_001)
        #expect(report(book).hours.map(\.count) == [3_600, 3_600, 801])
    }

    @Test func routineRefusalsAreLoggedButNotReported() {
        let events: [LoggedEvent] = [refusal("a", .superseded), refusal("a", .ended)]
        #expect(report(book(events)) { $0.wantsFailures = true }.entries.count == 2)
        #expect(report(book(events), .refusals).entries.isEmpty)
        #expect(report(book(events), .latest) { $0.names = ["a"] }.entries.isEmpty)
        #expect(sampler(events + [refusal("a")]).refusedCount == 1)
    }

    @Test(arguments: [60_000, 12 * hour, 720 * hour]) func namesExpireBeforeCounts(keep: Int64) {
        var book: LogBook = book([refusal("order/1")], keep: keep)
        let limit: Int64 = min(keep, 24 * Self.hour)
        book.expire(now: Self.start + limit * 9 / 10)
        #expect(book.entries[0].user == "anna" && book.takeChange() == .append(LogChunk()))
        book.expire(now: Self.start + limit - 1)
        #expect(!book.entries[0].hasNames && book.refusals.all.isEmpty && book.takeChange() == .rewrite)
        book.expire(now: Self.start + LogCount.keepMilliseconds)
        #expect(report(book).totals.map(\.count) == [1])
        book.expire(now: Self.start + LogCount.keepMilliseconds + Self.hour)
        #expect(book.chunks.isEmpty)
    }

    @Test func anExpiredEntryLeavesTheFileToo() {
        var book: LogBook = book([refusal("order/1")])
        book.expire(now: Self.start + 24 * Self.hour)
        _ = book.takeChange()
        book.expire(now: Self.start + LogCount.keepMilliseconds)
        #expect(book.takeChange() == .append(LogChunk()))
        book.expire(now: Self.start + LogCount.keepMilliseconds + Self.hour)
        #expect(book.entries.isEmpty && book.takeChange() == .rewrite)
    }

    @Test func erasedActivitiesStayInTheFileForADay() {
        var book: LogBook = book([])
        book.addErased(["a", "b"], now: Self.start)
        book.expire(now: Self.start + 24 * Self.hour)
        let erased: [ErasedActivity] = book.erased
        #expect(erased.map(\.time) == [Self.start, Self.start + 1])
        #expect(book.takeChange() == .append(LogChunk(erased: erased)))
        book.expire(now: Self.start + 25 * Self.hour)
        #expect(book.chunks.isEmpty && book.takeChange() == .rewrite)
    }

    @Test func filtersSelectEntries() {
        let book: LogBook = book([refusal("a/1"), refusal("b/1", .notAllowed, after: 5), refusal("a/2", after: 9)])
        func names(_ edit: (inout LogQuery) -> Void) -> [String] { report(book, .entries, edit).entries.map(\.name) }
        #expect(names { $0.prefix = "a/" } == ["a/1", "a/2"])
        #expect(names { $0.reason = "not-allowed" } == ["b/1"])
        #expect(names { ($0.since, $0.until) = (Self.start + 5, Self.start + 5) } == ["b/1"])
        #expect(names { $0.cursor = "n2:1,n1:\(book.entries[1].number)" } == ["a/2"])
        #expect(names { $0.limit = 1 } == ["a/2"])
        #expect(names { $0.kind = .admin }.isEmpty)
        for field in [\LogQuery.app, \.user, \.producer] { #expect(names { $0[keyPath: field] = "other" }.isEmpty) }
    }

    @Test func aFailedRewriteKeepsEarlierEntriesExceptErasedNames() throws {
        let directory = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: directory) }
        var file = EventLogFile(directory: directory.path, bytesMax: 4_000)
        var book = book([refusal("erased"), refusal("kept", after: 5)])
        #expect(file.rewrite(book.chunks) == nil && !file.hasGap)

        let draft = directory.appendingPathComponent(EventLogFile.name + ".new")
        try FileManager.default.createDirectory(at: draft, withIntermediateDirectories: true)
        book.add(.init(entries: [refusal("lost", after: 9)]))
        book.removeNames { $0.name == "erased" }
        #expect(file.rewrite(book.chunks) != nil && file.hasGap)
        file.scrub(book.scrubbing)

        var restarted = LogBook(activityKeepMilliseconds: Self.hour)
        restarted.restore(file.read())
        restarted.noteLoss(until: Self.start + 20)
        #expect(restarted.entries.map(\.name) == ["", "kept"])
        #expect(report(restarted).omissions { "\($0 - Self.start)" }.first?.contains("from 5 until 20") == true)
        #expect(report(restarted) { $0.since = Self.start + 21 }.nodes[0].losses.isEmpty)
        try FileManager.default.removeItem(at: draft)
        #expect(file.rewrite(restarted.chunks) == nil && !file.hasGap)
        #expect(file.read().flatMap(\.losses) == restarted.losses)
    }

    @Test(arguments: [false, true]) func aFileThatCannotBeWrittenIsEmptiedOnlyForAnErasure(erases: Bool) throws {
        let directory = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: directory) }
        var file = EventLogFile(directory: directory.path, bytesMax: 4_000)
        var book = book([refusal("order")])
        #expect(file.rewrite(book.chunks) == nil)

        // The log writes through no link.
        let (link, moved) = (directory.appendingPathComponent(EventLogFile.name), directory.appendingPathComponent("a"))
        try FileManager.default.moveItem(at: link, to: moved)
        try FileManager.default.createSymbolicLink(at: link, withDestinationURL: moved)
        book.removeNames { _ in erases }
        file.scrub(book.scrubbing)
        #expect(try Data(contentsOf: moved).isEmpty == erases)
    }

    @Test func aFloodChangesNothingInAFileThatCannotBeRewritten() throws {
        var book = book((0..<4_000).map { refusal("order/\($0)", after: Int64($0)) })
        book.noteSaved()
        let written = book.chunks
        book.add(.init(entries: (4_000..<9_000).map { refusal("order/\($0)", after: Int64($0)) }))
        let kept = Set(book.entries.map(\.name))
        let dropped = try #require(written.flatMap(\.entries).first { !kept.contains($0.name) })
        #expect(book.scrubbing(written) == written)

        _ = book.takeChange()
        book.removeNames { $0.name == dropped.name }
        #expect(book.takeChange() == .rewrite)
        #expect(book.scrubbing(written).flatMap(\.entries).filter { !$0.hasNames }.map(\.number) == [dropped.number])
    }

    @Test(arguments: [#""users":["7"]"#, #""users":[7]"#, #""users":"7""#, #""user":"7""#])
    func anInvalidPutIsLoggedWithItsUser(audience: String) throws {
        let target = try #require(Target(app: "shop", kind: .activity, name: "order"))
        let fault = try #require(throws: WireFault.self) {
            try PutBody.decode(Array(#"{"state":1,\#(audience)}"#.utf8), as: .update, for: target)
        }
        let event = LoggedEvent(
            Nack(fault.code, sequence: nil, field: "timeline[0].secret"), of: try #require(fault.subject),
            by: "server", at: Self.start)
        #expect([event.cause.request, event.cause.detail, event.name] == ["put", "timeline", "order"])
        #expect(report(book([event]), .latest) { $0.user = "7" }.entries.count == 1)
    }

    @Test(arguments: ["get", "activity show", "end"]) func onlyALookupOfAnUnknownNameIsRoutine(command: String) {
        let subject = RequestSubject(command: command, app: "shop")
        let event = LoggedEvent(Nack(.unknownKey, sequence: nil), of: subject, by: "server", at: Self.start)
        #expect(event.cause.needsAttention == (command == "end"))
    }

    @Test func theFileStaysWithinItsSizeAndSurvivesATornLine() throws {
        let directory: URL = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
        let path: URL = directory.appendingPathComponent(EventLogFile.name)
        var file = EventLogFile(directory: directory.path, bytesMax: 4_000)
        let book: LogBook = book([refusal("order/\"1\"")])
        #expect(file.rewrite(book.chunks) == "No such file or directory")
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: directory) }
        #expect(file.rewrite(book.chunks) == nil)
        try (Data(contentsOf: path) + Data(#"{"entries":[{"at"#.utf8)).write(to: path)
        var restored = LogBook(activityKeepMilliseconds: Self.hour)
        restored.restore(file.read())
        #expect(report(restored) == report(book))
        #expect(report(restored, .latest) { $0.user = "anna" }.entries.count == 1)
        let chunk = LogChunk(entries: book.entries)
        #expect(file.rewrite(Array(repeating: chunk, count: 100)) == nil)
        for _ in 0..<100 { _ = file.append(chunk) }
        #expect((3_001...4_000).contains(try Data(contentsOf: path).count))
    }
}
