// swift-tools-version: 6.2
import PackageDescription

// The kit without the server's targets. The repository's Package.swift declares the same target.
let package = Package(
    name: "CarillonKit",
    platforms: [.iOS(.v15), .macOS(.v12), .tvOS(.v15), .watchOS(.v8)],
    products: [.library(name: "CarillonKit", targets: ["CarillonKit"])],
    targets: [
        .target(
            name: "CarillonKit", path: ".", exclude: ["CarillonKit.podspec", "LICENSE", "Package.swift"],
            resources: [.copy("PrivacyInfo.xcprivacy")],
            swiftSettings: ["ExistentialAny", "MemberImportVisibility", "InternalImportsByDefault"].map {
                .enableUpcomingFeature($0)
            })
    ],
    swiftLanguageModes: [.v6]
)
