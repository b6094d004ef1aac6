package import CarillonSimulatedAPNs
package import LiveActivity

/// Everything an APNs simulator needs to start.
package struct SimulatorSettings: Sendable {
    /// Address to listen on, for both ports.
    package var host = "127.0.0.1"
    /// Port for `/3/device` and `/4/broadcasts`; 0: any free one.
    package var sendPort: UInt16 = 0
    /// Port for channel management; 0: any free one.
    package var managePort: UInt16 = 0
    /// Directory with the CA, the server's certificate and the provider key; what is missing is made.
    package var credentialsDirectory: String
    /// Names and addresses for which the server's certificate is made.
    package var serverNames = ["localhost", "127.0.0.1", "::1"]
    /// Team of the provider key in the credentials directory.
    package var teamID = "SIMTEAM001"
    /// ID of the provider key in the credentials directory.
    package var keyID = "SIMKEY0001"
    /// Further keys with their public halves.
    package var keys: [SimulatorKey] = []
    /// The apps of the developer account.
    package var apps: [SimulatedApp]
    /// Attributes types of the apps.
    package var schemas: [ActivitySchema] = []
    /// Devices to begin with.
    package var devices: [DeviceGroup] = []
    /// Channels to begin with, which the devices above follow like new ones.
    package var channels: [KnownChannel] = []
    /// How APNs behaves.
    package var rules = Rules()
    /// The seed for IDs, tokens, losses and latencies. It is random by default, so that a restarted simulator does not
    /// reissue IDs that a cluster still holds.
    package var seed = UInt64.random(in: .min ... .max)
    /// The most devices, up to `Limits.devices`.
    package var devicesMax = Limits.devices
    /// How long a response takes, in milliseconds from 0; may be changed while it runs.
    package var responseDelayMilliseconds: Int64 = 0
    /// What goes wrong from the start.
    package var faults = Faults()
    /// Path of the control socket; nil: none.
    package var controlPath: String?
    /// The apps that phones can run.
    package var phoneApps: [PhoneApp] = []

    /// Settings with the defaults above.
    package init(credentialsDirectory: String, apps: [SimulatedApp], controlPath: String? = nil) {
        self.credentialsDirectory = credentialsDirectory
        self.apps = apps
        self.controlPath = controlPath
    }
}

/// A channel that exists from the simulator's start.
package struct KnownChannel: Sendable, Hashable {
    /// Channel ID.
    package var id: String
    /// Bundle ID.
    package var bundleID: String
    /// Whether it stores a message.
    package var policy: StoragePolicy

    /// Makes one.
    package init(id: String, bundleID: String, policy: StoragePolicy) {
        self.id = id
        self.bundleID = bundleID
        self.policy = policy
    }
}

/// A provider key of which the simulator knows the public half.
package struct SimulatorKey: Sendable, Hashable {
    /// ID, team and scope.
    package var key: AccountKey
    /// `-----BEGIN PUBLIC KEY-----` …
    package var publicKeyPEM: [UInt8]

    /// Joins a key with its public half.
    package init(_ key: AccountKey, publicKeyPEM: [UInt8]) {
        self.key = key
        self.publicKeyPEM = publicKeyPEM
    }
}

/// Devices that are alike.
package struct DeviceGroup: Sendable, Hashable {
    /// What the devices have.
    package enum Way: Sendable, Hashable {
        /// An activity with an update token each.
        case tokens
        /// An activity on every channel of the app that is created while the simulator runs.
        case newChannels
    }

    /// Bundle ID.
    package var bundleID: String
    /// How many.
    package var count: Int
    /// How many of them are offline at first.
    package var offline: Int
    /// What they have.
    package var way: Way
    /// Attributes type, nil: anything decodes.
    package var schema: String?

    /// Describes a group.
    package init(bundleID: String, count: Int, offline: Int = 0, way: Way, schema: String? = nil) {
        self.bundleID = bundleID
        self.count = count
        self.offline = offline
        self.way = way
        self.schema = schema
    }
}
