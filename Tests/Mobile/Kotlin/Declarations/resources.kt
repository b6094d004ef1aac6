@file:Suppress("ktlint:standard:class-naming", "ktlint:standard:property-naming")

package carillon.kit

/** Gradle generates this from the library's resources. */
public object R {
    public object string {
        public val carillon_dismiss: Int external get
    }
}
