#!/bin/sh
# Starts Carillon in containers, as one node or a cluster, with the console and phone listener (Docs/Hosting.md).
# It needs only Docker or podman, and keeps to POSIX sh because macOS has an old bash.
set -eu

usage() {
    cat <<END
usage: Deploy/start.sh [OPTIONS] [-- OPTIONS OF docker run]

Starts Carillon with the APNs simulator, or with Apple's APNs if you give the first three options.

  --key-file FILE     your APNs key, AuthKey_ID.p8
  --team-id ID        your Apple Developer team ID
  --bundle-id ID      your app's bundle ID
  --key-id ID         the key's ID, if the file was renamed
  --environment NAME  sandbox for Xcode builds (default), production for TestFlight and the App Store;
                      leave it out for the simulator
  --fcm-key-file FILE your Firebase service account's key, to reach Android with or without Apple's key
  --app NAME          the app's name in Carillon (default: cricket)
  --nodes COUNT       1, or a cluster of 3 to 9; another count grows or drains it (default: as before, or 1)
  --lan               let phones on your network reach the phone listener, without TLS
  --image NAME        run this image instead of building the clone
  --engine COMMAND    docker or podman (default: the first that responds)
END
}

fail() { # STATUS MESSAGE
    printf '%s\n' "$2" >&2
    exit "$1"
}

clone=$(dirname "$0")/..
name=carillon
label=carillon.started-by
home=/var/lib/carillon/single
key_file='' team_id='' bundle_id='' key_id='' environment='' fcm_key_file='' app=cricket
image='' engine='' phones_host=127.0.0.1 variables='' trial='' next='' nodes=''

set_option() { # OPTION VALUE
    case $1 in
    --key-file) key_file=$2 ;;
    --team-id) team_id=$2 ;;
    --bundle-id) bundle_id=$2 ;;
    --key-id) key_id=$2 ;;
    --environment) environment=$2 ;;
    --fcm-key-file) fcm_key_file=$2 ;;
    --app) app=$2 ;;
    --nodes) nodes=$2 ;;
    --image) image=$2 ;;
    --engine) engine=$2 ;;
    # A word that does not look like an option is not repeated, because it may be a secret.
    '' | [!-]* | *[!A-Za-z0-9_-]*) fail 64 "Unknown option. Deploy/start.sh --help lists the options." ;;
    *) fail 64 "Unknown option $1. Deploy/start.sh --help lists the options." ;;
    esac
    case $2 in '' | --*) fail 64 "$1 needs a value." ;; esac
}

check_apple_options() {
    if [ "$environment" = simulator ]; then
        fail 64 "--environment is only for Apple's APNs. For the simulator, omit it and the key, team and bundle ID."
    fi
    if [ -z "$key_file" ] || [ -z "$team_id" ] || [ -z "$bundle_id" ]; then
        fail 64 "Apple's APNs needs --key-file, --team-id and --bundle-id. The simulator needs none of them."
    fi
    case $environment in sandbox | production) ;; *) fail 64 "--environment must be sandbox or production." ;; esac
    case $bundle_id in *[!A-Za-z0-9.-]*) fail 64 "--bundle-id may have only letters, digits, dots and hyphens." ;; esac
    if [ ${#team_id} -ne 10 ] || [ "$team_id" != "${team_id#*[!A-Za-z0-9]}" ]; then
        fail 64 "--team-id must be 10 letters and digits. Your Apple Developer account shows it under Membership."
    fi
    check_file --key-file "$key_file"
    key_id=${key_id:-$(printf '%s\n' "${key_file##*/}" | sed -n 's/^AuthKey_\([A-Za-z0-9]*\).*/\1/p')}
    if [ -z "$key_id" ]; then fail 64 "--key-id is required, because the file is not named AuthKey_ID.p8."; fi
}

check_file() { # OPTION FILE. The value is not repeated, because it may be the key's text.
    if [ -d "$2" ] || [ ! -r "$2" ]; then
        fail 66 "Cannot read the file of $1. Give the path of the key that you downloaded."
    fi
}

find_engine() {
    if [ -n "$engine" ]; then set -- "$engine"; else set -- docker podman; fi
    for engine; do
        if "$engine" ps >/dev/null 2>&1; then return; fi
    done
    fail 69 "No container engine responds (tried: $*). Install and start Docker or podman, then run this again."
}

build_image() {
    image=localhost/carillon:latest
    if "$engine" image inspect "$image" >/dev/null 2>&1; then
        echo "Updating $image. It compiles the server only if the sources have changed."
    else
        echo "Building $image. The first build compiles the server, which takes about 15 minutes on two CPUs."
    fi
    "$engine" build --file "$clone/Deploy/Dockerfile" --tag "$image" "$clone" >&2 ||
        fail 70 "The image did not build. If the compiler was killed, give the engine's virtual machine more memory."
}

container() { container_on "$volume" "$@"; }

container_on() { # VOLUME run|create OPTION... IMAGE COMMAND...
    mounted=$1 verb=$2
    shift 2
    "$engine" "$verb" --volume "$mounted:$home" --workdir "$home" --read-only --tmpfs /tmp --cap-drop ALL \
        --security-opt no-new-privileges "$@"
}

set_variable() { # SETTING VALUE: of the app
    variable=CARILLON_APP_$(printf %s "$app" | LC_ALL=C tr 'a-z-' 'A-Z_')_$1
    export "$variable=$2"
    variables="$variables --env=$variable"
}

in_volume() { # SCRIPT [ARGUMENT...]: runs it there, with this script's standard input
    container run --rm --interactive --network none --entrypoint /bin/sh "$image" -ec "$@"
}

# A key goes to the volume unread and on standard input, so that it is in no command line and no container's variables.
copy_key() { # SETTING FILE
    copy=$keys/$1/${2##*/}
    # shellcheck disable=SC2016
    in_volume 'umask 077 && mkdir -p "${0%/*}" && cat >"$0"' "$copy" <"$2" ||
        fail 73 "Cannot copy the key to the volume $volume."
    set_variable "$1" "$copy"
}

inspect() { # TEMPLATE
    "$engine" container inspect --format "$1" "$name" 2>/dev/null
}

clean_up() {
    for id in $trial $next; do "$engine" rm --force "$id" >/dev/null 2>&1 || true; done
    if [ -n "$next" ] && [ "$was_running" = true ]; then "$engine" start "$name" >/dev/null; fi
}

# The engine checks its options, and the node its variables and keys, while the former container keeps running.
try_options() { # OPTION...
    # shellcheck disable=SC2086
    trial=$(container create $variables "$@" "$image" node --container --check) ||
        fail 64 "$engine refused the image or an option after --. Nothing was changed."
    said=$("$engine" start --attach "$trial" 2>&1 </dev/null) || {
        status=$?
        # Other failures, such as a port that the former container still holds, can be over by the real start.
        case $status in 64 | 65 | 66 | 73 | 78) fail "$status" "$said" ;; esac
    }
}

await_ready() { # CONTAINER
    "$engine" exec "$1" curl --silent --fail --noproxy '*' --output /dev/null --retry 120 --retry-delay 1 \
        --retry-all-errors http://127.0.0.1:7791/ready 2>/dev/null && return
    "$engine" logs --tail 20 "$1" >&2 || true
    fail 69 "The node did not become ready. The end of its log is above."
}

remove_former_keys() { # CONTAINER
    "$engine" exec "$1" find . -maxdepth 1 -name 'given-keys.*' ! -name "$keys" -exec rm -r '{}' +
}

# A volume from before 0.7 keeps ZeroMQ inside its container, and the user may publish the port elsewhere.
publishes_zeromq() { # OPTION...
    case "$*" in *:7701*) return 1 ;; esac
    in_volume '! grep -qs "^producers = .tcp://127" cluster.toml' </dev/null
}

# The former container is removed only when the new one is ready, and is started again otherwise.
replace_container() { # OPTION...
    if publishes_zeromq "$@"; then set -- --publish 127.0.0.1:7701:7701 "$@"; fi
    # shellcheck disable=SC2086
    next=$(container create --label "$label=start.sh" --log-driver json-file --log-opt max-size=50m \
        --publish 127.0.0.1:7781:7781 --publish "$phones_host:7771:7771" \
        --env CARILLON_NODE_N1_ADVERTISE_HOST=127.0.0.1 $variables "$@" "$image" node --container)
    if [ -n "$was_running" ]; then "$engine" stop -t 30 "$name" >/dev/null; fi
    "$engine" start "$next" >/dev/null ||
        fail 69 "The container did not start. If port 7701, 7771 or 7781 is in use, free it and run this again."
    await_ready "$next"
    ready=$next next=''
    former=$(inspect '{{range .Mounts}}{{if eq .Destination "'$home'"}}{{.Name}}{{end}}{{end}}') || former=$volume
    if [ -n "$was_running" ]; then "$engine" rm "$name" >/dev/null; fi
    "$engine" rename "$ready" "$name"
    remove_former_keys "$name"
    if [ "$former" != "$volume" ]; then
        echo "Switching from the volume $former, which is kept, to $volume. Each has its own secrets and devices."
    fi
}

print_next_steps() {
    phones=http://127.0.0.1:7771
    if [ "$phones_host" != 127.0.0.1 ]; then
        host=$(scutil --get LocalHostName 2>/dev/null || uname -n)
        phones="http://${host%%.*}.local:7771 (open to your network, without TLS)"
    fi
    step="check your key: $engine exec $name carillon doctor"
    if [ -n "$key_file" ]; then
        target="Apple's $environment environment, for $bundle_id"
    elif [ -n "$fcm_key_file" ]; then
        target="Google's FCM, and the APNs simulator in place of Apple"
    else
        target="the APNs simulator"
        step="add a simulated phone at http://127.0.0.1:7781/console/phones and start a card as in README.md."
    fi
    all=$name
    if [ "$nodes" -gt 1 ]; then all="\$($engine ps -qf label=$label)"; fi
    cat <<END

Carillon is running with $target.
The app is named $app, and its data is in the volume $volume.

  HTTP API and console  http://127.0.0.1:7781/ (any user name)
  Phone listener        $phones

  Console password      $engine exec $name cat data/console-password
  Your backend's token  $engine exec $name cat data/token
  Secret for JWTs       $engine exec $name cat data/phone-secret

  Read the log          $engine logs --follow $name
  Stop Carillon         $engine stop $all

Next, $step
Docs/FirstPhone.md leads to a card on your phone.
END
    if [ "$nodes" -gt 1 ]; then print_nodes; fi
}

# shellcheck source=Deploy/internal/start-cluster.sh
. "$(dirname "$0")/internal/start-cluster.sh"

while [ $# -gt 0 ]; do
    case $1 in
    --) shift && break ;;
    --help | -h) usage && exit ;;
    --lan) phones_host=0.0.0.0 ;;
    --*=*) set_option "${1%%=*}" "${1#*=}" ;;
    *) set_option "$1" "${2:-}" && shift ;;
    esac
    shift
done

# Tokens and channels are valid for one app in one environment, so each such pair has a volume of its own.
volume=carillon-simulator
if [ -n "$fcm_key_file" ]; then
    check_file --fcm-key-file "$fcm_key_file"
    volume=carillon-android
fi
case $app in *[!A-Za-z0-9_-]*) fail 64 "--app may have only lowercase letters, digits, - and _." ;; esac
if [ -n "$key_file$team_id$bundle_id$key_id$environment" ]; then
    environment=${environment:-sandbox}
    check_apple_options
    volume=carillon-$environment-$bundle_id
    set_variable ENVIRONMENT "$environment"
    set_variable BUNDLE_ID "$bundle_id"
    set_variable TEAM_ID "$team_id"
    set_variable KEY_ID "$key_id"
fi
if [ "$app" != cricket ]; then volume=$volume-$app variables="$variables --env=CARILLON_APP=$app"; fi

case $nodes in '' | 1 | [3-9]) ;; *) fail 64 "--nodes must be 1, or 3 to 9. Two nodes cannot survive a failure." ;; esac

find_engine
# It is true or false, or empty without a former container.
was_running=$(inspect '{{.State.Running}}') || was_running=''
if [ -n "$was_running" ] && ! inspect '{{json .Config.Labels}}' | grep -qF "\"$label\""; then
    fail 73 "Another container is named $name. Rename it with: $engine rename $name NEW-NAME"
fi
choose_size
if [ -z "$image" ]; then build_image; fi

trap clean_up EXIT
trap 'exit 130' INT TERM
keys=given-keys.$(date +%s).$$
if [ -n "$key_file" ]; then copy_key KEY_FILE "$key_file"; fi
if [ -n "$fcm_key_file" ]; then copy_key FCM_KEY_FILE "$fcm_key_file"; fi
if [ "$nodes" -eq 1 ]; then
    try_options "$@"
    replace_container "$@"
    remove_other_cluster
else
    start_cluster "$@"
fi
print_next_steps
