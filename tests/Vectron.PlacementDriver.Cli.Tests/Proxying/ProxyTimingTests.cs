using System.Globalization;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Cli.Proxying;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Proxying;

/// <summary>Compares the numbers in the written files with the settings of the nodes and the workers.</summary>
/// <remarks>
/// HAProxy starts a check one interval after the previous one has ended. A check of a frozen node waits either for its
/// connection (a full backlog, lost packets, or a handshake) or for the answer.
/// </remarks>
public sealed class ProxyTimingTests
{
    private static readonly ProxyTlsFiles Files = new("/tls/client.pem", "/tls/ca.pem");

    // A constant of Vectron's worker: heartbeatInterval in pd/client.go.
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(5);

    private readonly string worker = Write(ProxyClient.Worker);
    private readonly string gateway = Write(ProxyClient.Gateway);

    private string WorkerChecks => worker[worker.IndexOf("backend ready", StringComparison.Ordinal)..];

    private TimeSpan PausesBetweenFailedChecks =>
        (ReadNumber(WorkerChecks, "fall") - 1) * ReadTime(worker, "fastinter");

    [Fact]
    public void WorkersProxy_LeavesAFrozenNode_BeforeTheWorkerBecomesSuspect()
    {
        var timeToReconnect = TimeSpan.FromMilliseconds(500);
        TimeSpan[] timeouts = [ReadTime(WorkerChecks, "timeout connect"), ReadTime(WorkerChecks, "timeout check")];
        var failedChecks = ReadNumber(WorkerChecks, "fall") * timeouts.Max();

        // The node freezes just before a heartbeat arrives, and just after it has passed a check.
        var timeToLeave = ReadTime(worker, "inter") + failedChecks + PausesBetweenFailedChecks;
        var silence = HeartbeatInterval + timeToLeave + timeToReconnect;

        silence.TotalMilliseconds.Should().BeLessThanOrEqualTo(new ClusterSettings().GetSuspectAfterMs());
        worker.Should().Contain(string.Create(CultureInfo.InvariantCulture, $"within {timeToLeave.TotalSeconds} s"));
    }

    [Fact]
    public void WorkersProxy_KeepsItsConnections_ThroughAnElectionOfTwoRounds() =>
        PausesBetweenFailedChecks.Should().BeGreaterThanOrEqualTo(2 * ParseTime(GetDefault("-election-timeout-max")));

    [Fact]
    public void WorkersProxy_ChecksEveryTwoSeconds_AndFasterAfterAFailure()
    {
        ReadTime(worker, "inter").Should().Be(TimeSpan.FromSeconds(2)).And.BeGreaterThan(ReadTime(worker, "fastinter"));
        worker.Should().Contain("mode tcp").And.NotContainAny("stale", "/healthz");
    }

    [Fact]
    public void GatewaysProxy_AllowsAsManyStreamsAsANode() =>
        ReadSetting(gateway, "tune.h2.max-concurrent-streams").Should().Be(GetDefault("-max-streams"));

    [Fact]
    public void GatewaysProxy_AfterAReload_OutlastsACallThatWaitsForRoutes()
    {
        var extraWaitForAReusedName = TimeSpan.FromSeconds(5);
        var longestWait = ParseTime(GetDefault("-first-routes-wait")) + extraWaitForAReusedName;

        ReadTime(gateway, "hard-stop-after").Should().BeGreaterThan(longestWait);
    }

    // The server's tests keep this table equal to the real defaults.
    private static string GetDefault(string flag) =>
        File.ReadLines(Path.Combine(Repository.Root, "docs", "reference", "configuration.md"))
            .Single(line => line.StartsWith($"| `{flag}` |", StringComparison.Ordinal))
            .Split('|')[3].Trim(' ', '`');

    private static string Write(ProxyClient client) => HaproxyConfig.Write(
        [new ProxyTarget(1, "10.0.0.1", 6001, 8001)], new("127.0.0.1:6000") { Client = client, TlsFiles = Files });

    private static int ReadNumber(string config, string setting) =>
        int.Parse(ReadSetting(config, setting), CultureInfo.InvariantCulture);

    private static TimeSpan ReadTime(string config, string setting) => ParseTime(ReadSetting(config, setting));

    private static TimeSpan ParseTime(string text)
    {
        var number = int.Parse(text.TrimEnd('m', 's'), CultureInfo.InvariantCulture);
        var isMilliseconds = text.EndsWith("ms", StringComparison.Ordinal);
        return isMilliseconds ? TimeSpan.FromMilliseconds(number) : TimeSpan.FromSeconds(number);
    }

    private static string ReadSetting(string config, string setting) =>
        Regex.Matches(config, $@"^[^#\n]* {Regex.Escape(setting)} (\w+)", RegexOptions.Multiline)
            .Should().ContainSingle().Subject.Groups[1].Value;
}
