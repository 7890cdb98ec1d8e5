using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing;
using static Vectron.PlacementDriver.Cli.Tests.DoctorSamples;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>Each finding of <c>doctor</c>: it appears when its condition holds, says what to do, and is silent otherwise.</summary>
public sealed class DoctorCheckTests
{
    [Fact]
    public void NodeChecks_OfAHealthyDriver_FindNothing() => NodeChecks.Run(Driver()).Should().BeEmpty();

    [Fact]
    public void WorkerChecks_OfHealthyWorkers_FindNothing() => WorkerChecks.Run(Fleet()).Should().BeEmpty();

    [Theory]
    [InlineData("two", "node-count", nameof(Severity.Warning), "2 nodes", "add a third node")]
    [InlineData("four", "node-count", nameof(Severity.Warning), "4 nodes", "remove a node")]
    [InlineData("one", "node-redundancy", nameof(Severity.Warning), "a single node", "run three nodes")]
    [InlineData("down", "node-down", nameof(Severity.Error), "node 3 at n3:7001: no answer", "start it")]
    [InlineData("down", "node-redundancy", nameof(Severity.Error), "2 of 3 nodes serve", "start the other node again")]
    [InlineData("directory", "node-directory", nameof(Severity.Error), "another data directory", "readmit the node")]
    [InlineData("directory-in-words", "node-directory", nameof(Severity.Error), "its data directory is not the one that was admitted", "readmit the node")]
    [InlineData("refused", "certificate", nameof(Severity.Error), "node 3 at n3:7001: node 3 was refused: the certificate 'CN=n3' (serial 01) is valid from", "replace its files now, and the authority's")]
    [InlineData("refused-in-words", "certificate", nameof(Severity.Error), "node 3 was refused: its certificate", "replace its files now, and the authority's")]
    [InlineData("waiting", "node-waiting", nameof(Severity.Error), "node 3 at n3:7001: for a leader", "see its log")]
    [InlineData("leaderless", "leader", nameof(Severity.Error), "no node leads", "check that a majority of the nodes run")]
    [InlineData("clock-ahead", "clock", nameof(Severity.Error), "2.1 s off", "chrony")]
    [InlineData("clock-behind", "clock", nameof(Severity.Error), "-2.1 s off", "chrony")]
    [InlineData("disk-low", "disk", nameof(Severity.Warning), "5 GiB of 100 GiB free", "free space")]
    [InlineData("disk-full", "disk", nameof(Severity.Error), "of 100 GiB free", "free space")]
    [InlineData("certificate-soon", "certificate", nameof(Severity.Warning), "the certificate of node 3 at n3:7001 ends 2026-01-07 23:59:59Z", "without a restart")]
    [InlineData("certificate-now", "certificate", nameof(Severity.Error), "ends 2026-01-01 23:59:59Z", "replace its files")]
    [InlineData("certificate-ended", "certificate", nameof(Severity.Error), "ended 2025-12-31 23:59:59Z", "replace its files")]
    [InlineData("lag", "lag", nameof(Severity.Warning), "node 3 is 10001 log entries behind", "its disk or its network")]
    [InlineData("loopback", "advertised", nameof(Severity.Error), "node 3 tells clients to dial 127.0.0.1:9190", "-advertise-grpc-addr")]
    [InlineData("same-address", "advertised", nameof(Severity.Error), "nodes 2 and 3 advertise the same address n2:9190", "its own -advertise-grpc-addr")]
    [InlineData("notice", "noticed", nameof(Severity.Error), "two workers register with the same raft address w1:9191", "see the log of node 3")]
    [InlineData("spelling", "advertised", nameof(Severity.Error), "the same address n2:9190, also spelt N2.:09190", "its own -advertise-grpc-addr")]
    [InlineData("all-held-back", "feature-level", nameof(Severity.Warning), "stays at feature level 2, although this version has level 3", "without -max-feature-level")]
    [InlineData("held-back", "feature-level", nameof(Severity.Warning), "stays at feature level 1: node 3 supports no higher one", "upgrade it")]
    [InlineData("version", "version", nameof(Severity.Warning), "1.0 on 1, 2; 1.1 on 3", "finish the upgrade")]
    public void NodeChecks_OfADriverThatIsWrong_SayWhatToDo(
        string wrong, string check, string severity, string what, string remedy) =>
        ShouldSay(NodeChecks.Run(Driver(wrong)), check, severity, what, remedy);

    [Theory]
    [InlineData(-1, nameof(Severity.Error), "anna.pem ended ", "request a new one")]
    [InlineData(23, nameof(Severity.Error), "anna.pem ends ", "request a new one")]
    [InlineData(25, nameof(Severity.Warning), "anna.pem ends ", "every node refuses you")]
    [InlineData(167, nameof(Severity.Warning), "anna.pem ends ", "every node refuses you")]
    public async Task CertificateChecks_OfACallerWhoseCertificateEnds_SaySo(int hours, string severity, string what, string then)
    {
        await using var authority = TestAuthority.Create();
        var (file, _) = authority.Issue("anna", "vectron://1/operator/anna", DateTimeOffset.UtcNow.AddDays(8));

        var findings = CertificateChecks.OfCaller(file, DateTimeOffset.UtcNow.AddDays(8).AddHours(-hours).ToUnixTimeMilliseconds());

        var finding = findings.Should().ContainSingle().Which;
        finding.Severity.ToString().Should().Be(severity);
        $"{finding.What}; {finding.Remedy}".Should().Contain(what).And.Contain(then);
    }

    [Fact]
    public async Task CertificateChecks_OfACallerWithALongLifeOrNone_FindNothing()
    {
        await using var authority = TestAuthority.Create();
        var (file, _) = authority.Issue("anna", "vectron://1/operator/anna", DateTimeOffset.UtcNow.AddDays(8));
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

        CertificateChecks.OfCaller(file, now).Should().BeEmpty();
        CertificateChecks.OfCaller(null, now).Should().BeEmpty();
        CertificateChecks.OfCaller(file + ".gone", now).Should().BeEmpty();
    }

    [Theory]
    [InlineData("clock-within")]
    [InlineData("clock-unsure")]
    [InlineData("disk-enough")]
    [InlineData("disk-unknown")]
    [InlineData("lag-small")]
    [InlineData("certificate-later")]
    [InlineData("one-machine")]
    [InlineData("newcomer")]
    public void NodeChecks_AtTheirBounds_FindNothing(string nearly) => NodeChecks.Run(Driver(nearly)).Should().BeEmpty();

    [Theory]
    [InlineData("down", "worker-down", nameof(Severity.Error), "worker 4 at w4:2 sends no heartbeats and holds 7 replicas", "worker disk-lost 4")]
    [InlineData("retired", "worker-retired", nameof(Severity.Warning), "is retired, and 7 of its replicas are not replaced", "see moves")]
    [InlineData("down-empty", "worker-down", nameof(Severity.Warning), "sends no heartbeats and holds no replicas", "remove it if it is no longer needed")]
    [InlineData("drained", "worker-drained", nameof(Severity.Warning), "worker 4 at w4:2 is drained", "empty its data directory, run worker disk-lost 4, and start it")]
    [InlineData("joining", "worker-joining", nameof(Severity.Warning), "has sent no heartbeat since", "see its log")]
    [InlineData("strange", "worker-disk", nameof(Severity.Error), "runs shard 99", "mount the right one")]
    [InlineData("later", "worker-later", nameof(Severity.Error), "has not reached, so it gets empty lists", "freeze declare")]
    [InlineData("disk", "worker-disk-full", nameof(Severity.Warning), "is 85% full", "add workers")]
    [InlineData("hung", "worker-hung", nameof(Severity.Error), "does not serve 6 of its shards: 1, 2, 3, 4, 5, …", "restart it")]
    [InlineData("loopback", "advertised", nameof(Severity.Error), "worker 4 registered as 127.0.0.1:1 and w4:2", "announce a name")]
    [InlineData("loopback-raft", "advertised", nameof(Severity.Error), "worker 4 registered as w4:1 and localhost:2", "announce a name")]
    [InlineData("same-address", "advertised", nameof(Severity.Error), "workers 3 and 4 registered the same address w3:1", "its own address")]
    [InlineData("factor", "replication-factor", nameof(Severity.Error), "should have 5 replicas, but 4 healthy workers", "start more workers")]
    [InlineData("factor-setting", "replication-factor", nameof(Severity.Error), "should have 5 replicas, but 4 healthy workers", "lower replication_factor")]
    [InlineData("search-only", "room", nameof(Severity.Warning), "3 workers hold 3 replicas of each shard", "at least one worker more")]
    [InlineData("leaderless", "shards-leaderless", nameof(Severity.Error), "1 shards have no healthy leader", "shards --problems")]
    [InlineData("leader-down", "shards-leaderless", nameof(Severity.Error), "and take no writes: 1", "shards --problems")]
    [InlineData("replica-down", "shards-at-risk", nameof(Severity.Error), "1 shards lose their majority", "bring the missing workers back")]
    public void WorkerChecks_OfAFleetThatIsWrong_SayWhatToDo(
        string wrong, string check, string severity, string what, string remedy) =>
        ShouldSay(WorkerChecks.Run(Fleet(wrong)), check, severity, what, remedy);

    [Theory]
    [InlineData("disk-enough")]
    [InlineData("one-machine")]
    [InlineData("retiring")]
    [InlineData("draining")]
    public void WorkerChecks_AtTheirBounds_FindNothing(string nearly) => WorkerChecks.Run(Fleet(nearly)).Should().BeEmpty();

    [Fact]
    public void WorkerChecks_OfAWorkerThatCameBackWithANewDisk_DoNotBlameItsAddress() =>
        WorkerChecks.Run(Fleet("replaced")).Should().NotContain(finding => finding.Check == "advertised");

    [Theory]
    [InlineData("w1:9191", "W1:9191", true)]
    [InlineData("w1.example:9191", "w1.example.:9191", true)]
    [InlineData("localhost:9191", "127.0.0.1:9191", true)]
    [InlineData("[fd00::1]:9191", "[FD00:0:0::01]:9191", true)]
    [InlineData("10.0.0.1:9191", "[::ffff:10.0.0.1]:9191", true)]
    [InlineData("w1:9191", "w1:9192", false)]
    [InlineData("w1:9191", "w2:9191", false)]
    public void WorkerChecks_OfRaftAddressesThatDifferOnlyInSpelling_FindThem(string one, string other, bool areSame)
    {
        var picture = Fleet("replaced");
        var workers = picture.Workers.Values.Where(worker => worker.State != "retired").ToArray();
        (workers[0].RaftAddress, workers[1].RaftAddress) = (one, other);

        WorkerChecks.Run(picture).Any(finding => finding.What.Contains($"{one}, also spelt {other}", StringComparison.Ordinal)).Should().Be(areSame);
    }

    [Fact]
    public void SchedulingChecks_WhenNothingIsStopped_FindNothing() => SchedulingChecks.Run(new GetSchedulingResponse()).Should().BeEmpty();

    [Theory]
    [InlineData("paused", "paused", nameof(Severity.Warning), "repair is paused since 2026-01-02 03:04:05", "scheduling resume repair")]
    [InlineData("paused-why", "paused", nameof(Severity.Warning), ": new switches", "scheduling resume drain")]
    [InlineData("copies", "copies", nameof(Severity.Warning), "New replicas might be empty", "full_snapshots")]
    [InlineData("marked", "copies-marked", nameof(Severity.Error), "Shard 1 lacks vectors", "worker confirm")]
    [InlineData("spare", "no-spare", nameof(Severity.Warning), "Shard 1 has no spare worker", "add a worker")]
    [InlineData("basic", "basic-workers", nameof(Severity.Warning), "Repairs wait", "shard_membership")]
    [InlineData("lists", "list-too-long", nameof(Severity.Error), "the lists of workers 3, 9 are longer", "shards_per_collection")]
    [InlineData("frozen", "frozen", nameof(Severity.Error), "nothing is placed, moved or removed: restored", "end it with freeze leave")]
    [InlineData("frozen-still", "frozen", nameof(Severity.Error), "the cluster is frozen since 2026-01-02 03:04:05", "before freeze leave can end it: worker 4 is silent; shard 7 has no leader")]
    public void SchedulingChecks_OfWhatIsStopped_SayHowItGoesOn(
        string wrong, string check, string severity, string what, string remedy) =>
        ShouldSay(SchedulingChecks.Run(Stopped(wrong)).Concat(CopyChecks.Run(Stopped(wrong), ClusterPicture.Empty)), check, severity, what, remedy);

    private static GetSchedulingResponse Stopped(string what)
    {
        var since = new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero).ToUnixTimeMilliseconds();
        return what switch
        {
            "paused" => new() { Pauses = { new SchedulingPause { Kind = "repair", SinceUnixMs = since } } },
            "paused-why" => new() { Pauses = { new SchedulingPause { Kind = "drain", SinceUnixMs = since, Reason = "new switches" } } },
            "copies" => new() { DoubtfulCopies = "New replicas might be empty" },
            "marked" => new() { MarkedCopies = "Shard 1 lacks vectors" },
            "spare" => new() { ShardsWithoutSpare = "Shard 1 has no spare worker" },
            "basic" => new() { BasicWorkers = "Repairs wait" },
            "lists" => new() { WorkersWithTooLongLists = { 3, 9 } },
            "frozen" => new() { Freeze = new ClusterFreeze { SinceUnixMs = since, Reason = "restored" } },
            "frozen-still" => new()
            {
                Freeze = new ClusterFreeze { SinceUnixMs = since, Reason = "restored", Obstacles = { "worker 4 is silent", "shard 7 has no leader" } },
            },
            _ => throw new ArgumentOutOfRangeException(nameof(what), what, "unknown"),
        };
    }

    private static void ShouldSay(IEnumerable<Finding> findings, string check, string severity, string what, string remedy)
    {
        var finding = findings.Should().ContainSingle(found => found.Check == check).Which;
        finding.Severity.ToString().Should().Be(severity);
        finding.What.Should().Contain(what);
        finding.Remedy.Should().Contain(remedy);
    }
}
