#if canImport(ActivityKit) && !os(macOS) && !targetEnvironment(macCatalyst)
    import ActivityKit
    import Foundation

    /// Translates `Activity` into plain values. It is not `Sendable`, so each task looks it up by its ID.
    @available(iOS 16.2, *)
    @MainActor final class ActivityKitSource<Attributes: CarillonAttributes>: ActivitySource {
        private struct Kept: @unchecked Sendable {  // used for one call of `end`; ActivityKit shares the object too
            let activity: Activity<Attributes>
        }

        /// The observed cards until their dismissal. An ended one can leave `Activity.activities` while it is visible.
        private var kept: [String: Kept] = [:]

        var attributesType: String { String(describing: Attributes.self) }

        var activities: [ActivitySnapshot] {
            Activity<Attributes>.activities.map {
                ActivitySnapshot(
                    id: $0.id, card: $0.attributes.carillon, state: Self.state($0.activityState),
                    token: $0.pushToken?.hexadecimal)
            }
        }

        var startToken: String? {
            guard #available(iOS 17.2, *) else { return nil }
            return Activity<Attributes>.pushToStartToken?.hexadecimal
        }

        func observe(newActivity: @escaping @MainActor () -> Void, startToken: @escaping @MainActor (String) -> Void) {
            Task.detached {
                for await _ in Activity<Attributes>.activityUpdates { await newActivity() }
            }
            Task.detached {
                guard #available(iOS 17.2, *) else { return }
                for await token in Activity<Attributes>.pushToStartTokenUpdates { await startToken(token.hexadecimal) }
            }
        }

        func observe(activity id: String, _ handler: @escaping @MainActor (ActivityChange) -> Void) {
            kept[id] = Self.activity(id).map { Kept(activity: $0) }
            let tokens = Task.detached {
                guard let activity = Self.activity(id) else { return }
                let updates = activity.pushTokenUpdates.makeAsyncIterator()
                if let token = activity.pushToken { await handler(.token(token.hexadecimal)) }
                while let token = await updates.next() { await handler(.token(token.hexadecimal)) }
            }
            Task.detached {
                defer { tokens.cancel() }
                guard let activity = Self.activity(id) else { return }
                for await state in activity.activityStateUpdates {
                    await handler(.state(Self.state(state)))
                    if state == .dismissed { return await self.release(id) }
                }
            }
        }

        func remove(activity id: String) async { await Self.end(id, kept.removeValue(forKey: id)) }

        func show(_ content: CardContent, in id: String) async { await Self.apply(content, to: id) }

        private func release(_ id: String) { kept[id] = nil }

        private nonisolated static func apply(_ content: CardContent, to id: String) async {
            guard let activity = activity(id) else { return }
            let decoded: ActivityContent<Attributes.ContentState>? = decode(content)
            let policy: ActivityUIDismissalPolicy = content.dismissalDate.map { .after($0) } ?? .default
            guard #available(iOS 17.2, *) else {
                // Without a timestamp, an update could replace a newer push. Nothing is newer than an end.
                if content.isEnd { await activity.end(decoded, dismissalPolicy: policy) }
                return
            }
            if content.isEnd {
                await activity.end(decoded, dismissalPolicy: policy, timestamp: content.timestamp)
            } else if let decoded {
                await activity.update(decoded, alertConfiguration: nil, timestamp: content.timestamp)
            }
        }

        private nonisolated static func decode(_ content: CardContent) -> ActivityContent<Attributes.ContentState>? {
            guard let json = content.state else { return nil }
            do {
                return ActivityContent(
                    state: try JSONDecoder().decode(Attributes.ContentState.self, from: json),
                    staleDate: content.staleDate, relevanceScore: content.relevanceScore)
            } catch {
                SystemPhone.log(CarillonError("Cannot decode the newest state of a \(Attributes.self) card: \(error)"))
                return nil
            }
        }

        private nonisolated static func end(_ id: String, _ kept: Kept?) async {
            await (activity(id) ?? kept?.activity)?.end(nil, dismissalPolicy: .immediate)
        }

        private nonisolated static func activity(_ id: String) -> Activity<Attributes>? {
            Activity<Attributes>.activities.first { $0.id == id }
        }

        private nonisolated static func state(_ state: ActivityState) -> ActivitySnapshot.State {
            switch state {
            case .ended: .ended
            case .dismissed: .dismissed
            default: .running
            }
        }
    }
#endif
