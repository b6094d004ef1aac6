// swift-tools-version: 6.2
import PackageDescription

// Arrows point one way: pure <- services <- shells <- node <- executable (Docs/Internals/Architecture.md).
// `--explicit-target-dependency-import-check error` and Tests/TidyTests hold every arrow drawn here.

let features: [SwiftSetting] = [
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("InternalImportsByDefault"),
]
let strict: [SwiftSetting] = [.treatAllWarnings(as: .error)] + features

// Tests spend most of their time in the core's loops over 4,096 shards, so `Deploy/test.sh` has the core optimised,
// with its assertions. Not always: a package with such flags cannot be the dependency of another.
let optimised: [SwiftSetting] =
    Context.environment["CARILLON_FAST_TESTS"] == nil
    ? [] : [.unsafeFlags(["-O", "-assert-config", "Debug"], .when(configuration: .debug))]

let core: [String] = ["CoreTypes", "Membership", "Consensus", "Replication", "Coordination", "Activities", "Cluster"]

func module(_ name: String, _ dependencies: [Target.Dependency] = []) -> Target {
    .target(
        name: name, dependencies: dependencies, swiftSettings: strict + (core.contains(name) ? optimised : []))
}

func tests(_ name: String, _ dependencies: [Target.Dependency] = [], resources: [Resource] = []) -> Target {
    .testTarget(
        name: name + "Tests", dependencies: [.byName(name: name)] + dependencies, resources: resources,
        swiftSettings: strict)
}

let bindings: [Target] = [
    // No pkgConfig: a `link` line in each module map is enough and prints no warnings.
    .systemLibrary(name: "CZeroMQ"),
    .systemLibrary(name: "CNGHTTP2"),
    .systemLibrary(name: "CMicroHTTP"),
    .systemLibrary(name: "COpenSSL"),
    .systemLibrary(name: "CSQLite"),
    .systemLibrary(name: "CZlib"),
    .systemLibrary(name: "CCurl"),
    .systemLibrary(name: "CLinux"),
    .target(name: "CToml", linkerSettings: [.linkedLibrary("tomlplusplus")]),
]

let pure: [Target] = [
    module("Codes"),
    module("Randomness"),
    module("Primitives"),
    module("LiveActivity", ["Codes"]),
    module("Wire", ["Codes", "LiveActivity"]),
    module("API", ["Codes", "LiveActivity", "Wire"]),
    module("Delivery", ["Codes", "Primitives", "Randomness", "LiveActivity"]),
    module("CoreTypes", ["Wire"]),
    module("Membership", ["Randomness", "Wire", "Primitives", "CoreTypes"]),
    module("Consensus", ["Codes", "Randomness", "Wire", "CoreTypes"]),
    module("Replication", ["Wire", "Primitives", "CoreTypes"]),
    module("Coordination", ["Codes", "Wire", "Primitives", "CoreTypes"]),
    module("Activities", ["Codes", "LiveActivity", "Wire", "Primitives", "Delivery", "CoreTypes"]),
    module(
        "Cluster",
        [
            "Codes", "Randomness", "LiveActivity", "Wire", "Primitives", "Delivery", "CoreTypes", "Membership",
            "Consensus",
            "Replication", "Coordination", "Activities",
        ]),
    module(
        "Gateway",
        [
            "Codes", "LiveActivity", "Wire", "Primitives", "Delivery", "CoreTypes", "Membership", "Consensus",
            "Replication",
            "Coordination", "Activities", "Cluster",
        ]),
    module("SimulatedAPNs", ["Codes", "Randomness", "LiveActivity"]),
    module("Overview", ["Codes", "LiveActivity"]),
    .target(
        name: "Pages", dependencies: ["Codes", "LiveActivity", "Wire", "API", "Overview"],
        resources: [
            .embedInCode("Assets/console.css"), .embedInCode("Assets/console.js"), .embedInCode("Assets/icon.svg"),
        ],
        swiftSettings: strict),
]

let services: [Target] = [
    module("Loops", ["Codes", "CLinux"]),
    module("Telemetry", ["Codes", "Loops", "CLinux"]),
    module("Configuration", ["Codes", "CToml", "CLinux"]),
    module("Terminal", ["Codes", "LiveActivity", "CLinux"]),
]

let shells: [Target] = [
    module("Messaging", ["Codes", "Loops", "CZeroMQ", "CLinux"]),
    module("HTTP2", ["Codes", "Loops", "CNGHTTP2", "COpenSSL", "CLinux"]),
    module("Storage", ["Codes", "Wire", "Loops", "CSQLite", "CLinux"]),
    module(
        "APNs",
        ["Codes", "LiveActivity", "Primitives", "Delivery", "Loops", "Telemetry", "HTTP2", "COpenSSL", "CLinux"]),
    module("APNsSimulator", ["Codes", "LiveActivity", "SimulatedAPNs", "Loops", "HTTP2", "COpenSSL", "CLinux"]),
    module(
        "Web",
        [
            "Codes", "LiveActivity", "Wire", "API", "Overview", "Pages", "Loops", "HTTP2", "CMicroHTTP", "COpenSSL",
            "CZlib", "CLinux",
        ]),
    module("HTTPClient", ["Codes", "Loops", "CCurl"]),
    module("CarillonClient", ["Codes", "LiveActivity", "Wire", "Loops", "Messaging"]),
]

// For iOS apps. Warnings are no errors here, because a newer SDK's warning must not break an app's build.
let kit: Target = .target(name: "CarillonKit", swiftSettings: features)

let doubles: [Target] = [
    module(
        "SimulatedCluster",
        [
            "Codes", "Randomness", "LiveActivity", "Wire", "Primitives", "Delivery", "CoreTypes", "Membership",
            "Consensus",
            "Replication", "Coordination", "Activities", "Cluster", "Gateway", "SimulatedAPNs",
        ]),
    module(
        "LocalCluster",
        [
            "Codes", "LiveActivity", "Wire", "Loops", "Configuration", "Messaging", "CarillonClient", "SimulatedAPNs",
            "APNsSimulator", "CLinux",
        ]),
]

let composition: [Target] = [
    module(
        "Migration",
        ["Codes", "LiveActivity", "Wire", "Primitives", "Delivery", "CoreTypes", "Activities", "Cluster", "Storage"]),
    module(
        "Node",
        [
            "Codes", "LiveActivity", "Wire", "API", "CoreTypes", "Membership", "Consensus", "Replication",
            "Coordination", "Activities", "Cluster", "Primitives", "Delivery", "Gateway", "Loops", "Telemetry",
            "Configuration", "Messaging", "HTTP2", "Storage", "APNs", "Web", "Migration", "HTTPClient", "COpenSSL",
            "CLinux",
        ]),
    .executableTarget(
        name: "carillon",
        dependencies: [
            "Codes", "LiveActivity", "Wire", "Overview", "CoreTypes", "Membership", "Consensus", "Replication",
            "Coordination", "Activities", "Cluster", "Primitives", "Delivery", "Loops", "Telemetry", "Configuration",
            "Terminal", "Messaging", "Web", "CarillonClient", "SimulatedAPNs", "APNsSimulator", "LocalCluster",
            "SimulatedCluster", "Node", "Pages", "HTTPClient", "CLinux",
        ],
        swiftSettings: strict,
        // Replaces malloc (Docs/Decisions/0010). Not in debug builds: sanitizers bring an allocator of their own.
        linkerSettings: [.linkedLibrary("jemalloc", .when(configuration: .release))]),
]

/// What decodes bytes from outside, from disks and from peers, and what decoded values go into.
let decoding: [Target.Dependency] = [
    "Codes", "LiveActivity", "Wire", "Primitives", "Delivery", "CoreTypes", "Membership", "Consensus", "Replication",
    "Coordination",
    "Activities", "Cluster", "SimulatedAPNs", "Configuration", "Messaging", "HTTP2",
    "APNs", "APNsSimulator", "API", "Gateway", "Overview", "Pages", "Storage", "CLinux",
]

/// The drivers that ActivitiesTests and ClusterTests share.
let fixtures: Target = .target(
    name: "CoreFixtures",
    dependencies: ["Codes", "Randomness", "LiveActivity", "Wire", "Primitives", "Delivery", "CoreTypes", "Activities"],
    path: "Tests/CoreFixtures", swiftSettings: strict)

let suites: [Target] = [
    tests("Codes"),
    tests("LiveActivity", ["Codes", "Randomness"]),
    tests("Wire", ["Codes", "Randomness", "LiveActivity"], resources: [.copy("Golden"), .copy("Regressions")]),
    tests("API", ["Codes", "Randomness", "LiveActivity", "Wire"]),
    tests("Pages", ["Codes", "LiveActivity", "Wire", "API", "Overview"]),
    tests("Activities", ["Codes", "LiveActivity", "Wire", "Primitives", "Delivery", "CoreTypes", "CoreFixtures"]),
    tests(
        "Cluster",
        [
            "CoreTypes", "Membership", "Consensus", "Replication", "Coordination", "Activities", "Codes", "Randomness",
            "LiveActivity", "Wire", "Primitives", "Delivery", "CoreFixtures",
        ], resources: [.copy("Golden")]),
    tests("Delivery", ["Codes", "Primitives", "Randomness", "LiveActivity"]),
    tests(
        "Gateway",
        [
            "Codes", "LiveActivity", "Wire", "Primitives", "Delivery", "CoreTypes", "Membership", "Consensus",
            "Replication",
            "Coordination", "Activities", "Cluster",
        ]),
    tests("SimulatedAPNs", ["Codes", "Randomness", "LiveActivity"]),
    tests(
        "SimulatedCluster",
        [
            "Codes", "LiveActivity", "Wire", "Primitives", "Delivery", "CoreTypes", "Membership", "Consensus",
            "Replication",
            "Coordination", "Activities", "Cluster",
        ]),
    tests("Loops", ["CLinux"]),
    tests("Telemetry", ["Codes", "Randomness", "Loops", "CLinux"]),
    tests("Configuration", ["Codes", "Randomness", "CLinux"]),
    tests("Terminal", ["Codes", "Randomness", "LiveActivity", "CLinux"]),
    tests("Messaging", ["Codes", "Loops", "CZeroMQ", "CLinux"]),
    tests("HTTP2", ["Codes", "Randomness", "Loops", "COpenSSL", "CLinux"]),
    tests("Storage", ["Codes", "Randomness", "Loops", "CSQLite", "CLinux"]),
    tests("Web", ["Codes", "LiveActivity", "Wire", "API", "Loops", "HTTP2", "COpenSSL", "CLinux"]),
    tests(
        "APNs",
        [
            "Codes", "Randomness", "LiveActivity", "Primitives", "Delivery", "Loops", "Telemetry", "HTTP2", "COpenSSL",
            "CLinux",
        ],
        resources: [.copy("Golden")]),
    tests(
        "APNsSimulator",
        ["Codes", "Randomness", "LiveActivity", "SimulatedAPNs", "Loops", "HTTP2", "COpenSSL", "CLinux"]),
    tests("CarillonKit"),
    tests("CarillonClient", ["Codes", "Randomness", "LiveActivity", "Wire", "Loops", "Messaging", "CLinux"]),
    tests(
        "Node",
        [
            "Codes", "LiveActivity", "Wire", "CoreTypes", "Membership", "Consensus", "Replication", "Coordination",
            "Activities", "Cluster", "Primitives", "Delivery", "Gateway", "Loops", "Telemetry", "Configuration",
            "Messaging", "HTTP2", "Storage", "APNs", "Web", "SimulatedAPNs", "APNsSimulator", "CarillonClient",
            "CLinux",
        ]),
    .testTarget(
        name: "CommandTests",
        dependencies: ["carillon", "Codes", "LiveActivity", "Wire", "Overview", "Loops", "Configuration", "Terminal"],
        swiftSettings: strict),
    .testTarget(name: "TidyTests", dependencies: ["Randomness"], swiftSettings: strict),
    .testTarget(
        name: "DecoderTests", dependencies: decoding + ["Randomness"], exclude: ["Fuzzer", "Inputs"],
        swiftSettings: strict),
    .testTarget(
        name: "EndToEndTests",
        dependencies: [
            "Codes", "Randomness", "LiveActivity", "Wire", "Loops", "Messaging", "CarillonClient", "SimulatedAPNs",
            "APNsSimulator", "LocalCluster", "CLinux",
        ],
        swiftSettings: strict),
]

// While one module is worked on, `CARILLON_TESTS=Cluster,Delivery swift build --product carillonPackageTests` compiles
// the tests of these modules and what they stand on, and nothing else.
let wanted = Context.environment["CARILLON_TESTS"].map { $0.split(separator: ",").map { $0 + "Tests" } }
let chosen = suites.filter { suite in wanted?.contains { $0 == suite.name } ?? true }

// The fuzzer shares its files with the tests that feed its inputs: `Tests/Scripts/fuzz.sh` has it in their place.
let fuzzer = Target.executableTarget(
    name: "carillon-fuzzer", dependencies: decoding, path: "Tests/DecoderTests",
    exclude: ["Inputs", "KeptInputTests.swift"], swiftSettings: strict)
let tested = Context.environment["CARILLON_FUZZER"] == nil ? chosen + [fixtures] : [fuzzer]

// Benchmarks need rapidjson and a C server that no user needs; `Deploy/bench.sh` switches them on.
let benchmarks: [Target] =
    Context.environment["CARILLON_BENCHMARKS"] == nil
    ? []
    : [
        .target(name: "CBaseline", path: "Tests/Benchmarks/CBaseline"),
        .executableTarget(
            name: "carillon-bench",
            dependencies: [
                "Codes", "LiveActivity", "Wire", "CoreTypes", "Membership", "Consensus", "Replication", "Coordination",
                "Activities", "Cluster", "Primitives", "Delivery", "Loops", "Telemetry", "Configuration",
                "Messaging", "HTTP2", "Storage", "APNs", "SimulatedAPNs", "APNsSimulator", "CarillonClient",
                "LocalCluster", "Web", "CLinux", "COpenSSL", "CBaseline", "Randomness", "CoreFixtures",
            ],
            path: "Tests/Benchmarks/carillon-bench", swiftSettings: strict),
    ]

// `Tests/Scripts/sanitize.sh` has the product compiled for a sanitizer, and not its tests, which takes half the time.
// Pure modules share nothing between threads, and their simulations would take hours under the thread sanitizer.
if let kind = Context.environment["CARILLON_SANITIZER"] {
    for target in (kind == "thread" ? [] : pure + doubles) + services + shells + composition {
        target.swiftSettings?.append(.unsafeFlags(["-sanitize=\(kind)"]))
        target.linkerSettings = (target.linkerSettings ?? []) + [.unsafeFlags(["-sanitize=\(kind)"])]
    }
}

/// The folders of Sources/ and their modules.
let layers: [String: [String]] = [
    "Core": core + ["Primitives", "Delivery", "Gateway", "Randomness"],
    "Formats": ["Codes", "LiveActivity", "Wire", "API"],
    "IO": ["Loops", "Messaging", "HTTP2", "HTTPClient", "Web", "APNs", "Storage"],
    "Bindings": ["CCurl", "CLinux", "CMicroHTTP", "CNGHTTP2", "COpenSSL", "CSQLite", "CToml", "CZeroMQ", "CZlib"],
    "Server": ["Node", "Migration", "Configuration", "Telemetry", "Overview", "Pages"],
    "Clients": ["CarillonClient", "CarillonKit"],
    "Simulation": ["SimulatedAPNs", "APNsSimulator", "SimulatedCluster", "LocalCluster"],
    "CLI": ["carillon", "Terminal"],
]
let product: [Target] = [bindings, pure, services, shells, doubles, composition, [kit]].flatMap { $0 }
for (layer, names) in layers {
    for target in product where names.contains(target.name) { target.path = "Sources/\(layer)/\(target.name)" }
}

let package = Package(
    name: "carillon",
    platforms: [.iOS("16.2")],
    products: [
        .executable(name: "carillon", targets: ["carillon"]),
        .library(name: "CarillonClient", targets: ["CarillonClient"]),
        .library(name: "CarillonKit", targets: ["CarillonKit"]),
        .library(name: "LiveActivity", targets: ["LiveActivity"]),
    ],
    targets: product + tested + benchmarks,
    swiftLanguageModes: [.v6],
    cxxLanguageStandard: .cxx17
)
