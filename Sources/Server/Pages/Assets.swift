package import CarillonAPI

/// The console's static files, which are embedded in the executable.
package enum Asset {
    /// The response with the file at this path; nil when there is no such file.
    package static func response(_ target: String) -> HTTPResponse? {
        let path = target.prefix { $0 != "?" }
        guard path.hasPrefix(Page.root) else { return nil }
        switch path.dropFirst(Page.root.count) {
        case "console.css": return file(PackageResources.console_css, "text/css; charset=utf-8")
        case "console.js": return file(PackageResources.console_js, "text/javascript; charset=utf-8")
        case "icon.svg": return file(PackageResources.icon_svg, "image/svg+xml")
        default: return nil
        }
    }

    private static func file(_ bytes: [UInt8], _ type: String) -> HTTPResponse {
        // Cache only briefly: an upgraded node serves different files under the same names.
        HTTPResponse(200, bytes, contentType: type, header: Frame.protection + [.init("Cache-Control", "max-age=60")])
    }
}
