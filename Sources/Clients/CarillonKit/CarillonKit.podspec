# Deploy/package.sh writes the repository's address into the released copy. A pod that is added by path needs none.
repository = "."

Pod::Spec.new do |spec|
  spec.name = "CarillonKit"
  spec.version = "0.10.0"
  spec.summary = "Registers an app's Live Activities with a Carillon server."
  spec.homepage = repository
  spec.license = { type: "Apache-2.0" }
  spec.authors = "The Carillon authors"
  spec.source = { http: "#{repository}/releases/download/v#{spec.version}/CarillonKit-#{spec.version}.tar.gz" }

  spec.ios.deployment_target = "15.0"
  spec.swift_versions = ["6.0"]
  spec.source_files = "**/*.swift"
  spec.exclude_files = "Package.swift"
  spec.resource_bundles = { "CarillonKit_Privacy" => ["PrivacyInfo.xcprivacy"] }
  spec.weak_frameworks = "ActivityKit"
  features = %w[ExistentialAny MemberImportVisibility InternalImportsByDefault]
  spec.pod_target_xcconfig = {
    "OTHER_SWIFT_FLAGS" => "$(inherited) " + features.map { |name| "-enable-upcoming-feature #{name}" }.join(" "),
    "APPLICATION_EXTENSION_API_ONLY" => "YES",
  }
end
