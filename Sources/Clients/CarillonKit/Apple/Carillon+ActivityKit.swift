#if canImport(ActivityKit) && !os(macOS) && !targetEnvironment(macCatalyst)
    public import ActivityKit
    public import Foundation

    /// Attributes that say which Carillon activity they belong to.
    @available(iOS 16.2, *)
    public protocol CarillonAttributes: ActivityAttributes, SendableMetatype {
        /// Declare it as a stored property and leave it nil. The server or the kit sets it.
        /// For a type that you cannot change, forward it to `carillonCard` of a string attribute.
        var carillon: CarillonCard? { get set }
    }

    @available(iOS 16.2, *)
    extension CarillonAttributes {
        @MainActor fileprivate static var source: any ActivitySource { ActivityKitSource<Self>() }
    }

    @available(iOS 16.2, *)
    extension Carillon {
        /// Connects to Carillon's phone listener. `token` fetches a JWT for the given device ID from your backend.
        public convenience init(
            url: URL, app: String, token: @escaping @Sendable (_ device: String) async throws -> String
        ) {
            let connection = DirectConnection(url: url, app: app, token: token)
            self.init(isDirect: true) { try await connection.send($0) }
        }

        /// Sends every request through your backend. If `relay` throws, the request is retried.
        public convenience init(relay: @escaping @Sendable (CarillonRequest) async throws -> CarillonResponse) {
            self.init(isDirect: false, transport: relay)
        }

        private convenience init(isDirect: Bool, transport: @escaping Transport) {
            let file = JSONStateFile(url: SystemPhone.prepareStateFile())
            self.init(phone: SystemPhone(), file: file, isDirect: isDirect, transport: transport)
            onError = { SystemPhone.log($0) }
        }

        /// Begins observing activities. Call it once, in `didFinishLaunching`, with all attributes types.
        public func launch(_ types: any CarillonAttributes.Type...) {
            launch(sources: types.map { $0.source })
        }

        /// Starts a card and registers its update token. Does nothing if the activity has a card that gets updates.
        ///
        /// Of this card and a pushed one that has no token yet, the kit keeps one. If iOS refuses such a second card,
        /// the call does not throw.
        public func start<Attributes: CarillonAttributes>(
            _ attributes: Attributes, state: Attributes.ContentState, activity: String, instance: Int? = nil,
            staleDate: Date? = nil, relevanceScore: Double = 0
        ) throws {
            let content = ActivityContent(state: state, staleDate: staleDate, relevanceScore: relevanceScore)
            try start(attributes, activity: activity, instance: instance) {
                try Activity.request(attributes: $0, content: content, pushType: $1)
            }
        }

        /// Looks up a channel by name and starts a card on it. Does nothing if it already has a running card.
        @available(iOS 18, *)
        public func start<Attributes: CarillonAttributes>(
            _ attributes: Attributes, state: Attributes.ContentState, channel: String, staleDate: Date? = nil,
            relevanceScore: Double = 0
        ) async throws {
            let content = ActivityContent(state: state, staleDate: staleDate, relevanceScore: relevanceScore)
            try await start(attributes, channel: channel) {
                try Activity.request(attributes: $0, content: content, pushType: $1)
            }
        }

        /// Starts a card with a style or a start date. `request` passes its arguments on to `Activity.request`.
        ///
        /// The kit cannot take the style itself. The SDK declares its type for iOS 16.1, but iOS 17 lacks it, so
        /// naming it here would crash every app at launch.
        public func start<Attributes: CarillonAttributes>(
            _ attributes: Attributes, activity: String, instance: Int? = nil,
            request: (Attributes, PushType) throws -> Activity<Attributes>
        ) throws {
            try start(CarillonCard(activity: activity, instance: instance), attributes, .token, request)
        }

        /// Starts a card on a named channel, with a style or a start date.
        @available(iOS 18, *)
        public func start<Attributes: CarillonAttributes>(
            _ attributes: Attributes, channel: String, request: (Attributes, PushType) throws -> Activity<Attributes>
        ) async throws {
            let id = try await channelID(of: channel)
            try start(CarillonCard(activity: channel, channel: true), attributes, .channel(id), request)
        }

        private func start<Attributes: CarillonAttributes>(
            _ card: CarillonCard, _ attributes: Attributes, _ pushType: PushType,
            _ request: (Attributes, PushType) throws -> Activity<Attributes>
        ) throws {
            var attributes = attributes
            attributes.carillon = card
            try start(card, type: Attributes.source.attributesType) { _ = try request(attributes, pushType) }
        }
    }
#endif
