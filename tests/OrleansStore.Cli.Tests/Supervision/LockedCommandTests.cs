using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests.Supervision;

/// <summary>How <c>ostore lock</c>, as a process, starts and stops its command.</summary>
[Trait("Category", "Slow")]
public sealed class LockedCommandTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    // A command with a background child and a daemon in another session. All three ignore SIGTERM.
    private const string StubbornFamily = """
        cat > family.sh <<'END'
        trap '' TERM
        sleep 600 & echo $! > child
        (setsid sh -c 'echo $$ > daemon; exec sleep 600' &)
        until [ -s daemon ]; do sleep 0.05; done
        echo $$ > command
        [ "$1" = exit ] && exit 7
        exec sleep 600
        END
        all_gone() { gone "$(cat command)" && gone "$(cat child)" && gone "$(cat daemon)"; }

        """;

    [LinuxFact]
    public Task Program_IsFoundAsEnvFindsIt() => RunAsync("""
        printf '#!/bin/sh\necho local\n' > echo; chmod +x echo
        [ "$(ostore lock "$NAME" -- echo from-path)" = from-path ]

        mkdir first; touch first/plain; echo 'echo "no shebang: $1"' > bin/plain; chmod +x bin/plain
        [ "$(PATH=$PWD/first:$PATH ostore lock "$NAME" -- plain a)" = 'no shebang: a' ]
        exits 126 ostore lock "$NAME" -- first/plain
        (trap '' CHLD; exits 127 ostore lock "$NAME" -- '')
        """);

    [LinuxFact]
    public Task Command_InheritsSignalsDescriptorsAndBytes_AsUnderEnv() => RunAsync("""
        cat > show.sh <<'END'
        grep -E '^Sig(Ign|Blk)' /proc/self/status; ls /proc/self/fd; cat; printf '[%s]' "$LATIN" "$@"
        END
        show() { echo input | (trap '' HUP; LATIN=$'\xe9' env --default-signal=PIPE "$@" sh show.sh $'caf\xe9' '' -- --ttl 'a b' @x 7< /dev/null); }
        show env > expected
        show ostore lock "$NAME" -- > actual
        diff -a expected actual
        """);

    [ProgramFact("setsid")]
    public Task Descendants_AreKilled_WhenOstoreIsKilled() => RunAsync(StubbornFamily + """
        ostore lock "$NAME" --ttl 1h --grace 1h -- sh family.sh stay & holder=$!
        await '[ -s command ]'; kill -KILL $holder
        await all_gone
        """);

    [ProgramFact("setsid")]
    public Task ProcessGroup_IsKilled_WhenOstoreAndItsSupervisorAreKilled() => RunAsync("""
        setsid ostore lock "$NAME" -- sh -c 'sleep 600 & sleep 1; echo $PPID $! > ids; wait' & holder=$!
        await '[ -s ids ]'; read -r supervisor child < ids
        kill -STOP $holder $supervisor; kill -KILL $supervisor
        await "gone $child"; kill -KILL $holder
        """);

    [ProgramFact("setsid")]
    public Task BackgroundProcesses_AreStopped_BeforeOstoreExits() => RunAsync(StubbornFamily + """
        exits 7 ostore lock "$NAME" --grace 100ms -- sh family.sh exit 2> messages
        all_gone; grep 'background processes' messages
        """);

    [ProgramFact("setsid")]
    public Task Descendants_AreGoneBeforeTheNextHolderStarts_WhenOstoreIsSuspended() => RunAsync(StubbornFamily + """
        ostore lock "$NAME" --ttl 5s -- sh family.sh stay & holder=$!
        await '[ -s command ]'; kill -STOP $holder
        export -f gone all_gone; ostore lock "$NAME" -- bash -c all_gone
        kill -CONT $holder; exits 4 wait $holder
        """);

    [LinuxFact]
    public Task Command_StopsInItsOwnTime_AndKeepsTheLock_AfterSigterm() => RunAsync("""
        echo 'trap "echo > stopping; until [ -e go ]; do sleep 0.05; done; exit 9" TERM; echo > started; while :; do sleep 0.05; done' > job.sh
        ostore elect "$NAME" --grace 1h -- sh job.sh & holder=$!
        await '[ -s started ]'; kill -TERM $holder; await '[ -s stopping ]'; kill -TERM $holder
        exits 4 ostore lock "$NAME" --wait 0s -- true
        touch go; exits 9 wait $holder
        ostore lock "$NAME" --wait 0s -- true
        """);

    [ProgramFact("script")]
    public Task Command_ReadsTheTerminal_AndHandlesCtrlCItself() => RunAsync("""
        cat > job.sh <<'END'
        trap 'echo > interrupted' INT; echo > started
        until [ -e interrupted ]; do sleep 0.05; done
        read -r line < /dev/tty; echo "$line" > typed
        END
        { await '[ -s started ]'; printf '\003'; await '[ -s interrupted ]'; echo hello; await '[ -s typed ]'; } |
            SHELL=/bin/sh script -qec 'exec env --default-signal=INT ostore lock "$NAME" -- sh job.sh' /dev/null
        [ "$(cat typed)" = hello ]
        """);

    // The first request of a new process can outlast the default timeout on a busy machine.
    private Task RunAsync(string script) =>
        BashScript.RunAsync(script.Replace("\"$NAME\"", "\"$NAME\" --timeout 60s", StringComparison.Ordinal), real.Addresses);
}
