// A module of the app's build, which supplies the plugins' versions. Not yet run with the Android SDK.
plugins {
    id("com.android.library")
}

// The Android Gradle plugin compiles Kotlin itself from version 9.
if (extensions.findByName("kotlin") == null) apply(plugin = "org.jetbrains.kotlin.android")

android {
    namespace = "carillon.kit"
    compileSdk = 36
    defaultConfig { minSdk = 24 }
    compileOptions {
        sourceCompatibility = JavaVersion.VERSION_17
        targetCompatibility = JavaVersion.VERSION_17
    }
}

dependencies {
    api("androidx.core:core:1.17.0")
}
