using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing;
using static Vectron.PlacementDriver.Cli.Tests.DoctorSamples;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>Each finding of <c>doctor</c> appears only when its condition holds, and says what to do.</summary>
public sealed class DoctorCheckTests
{
    [Fact]
    public void NodeChecks_OfAHealthyDriver_FindNothing() => NodeChecks.Run(Driver()).Should().BeEmpty();

    [Fact]
    public void WorkerAddressChecks_OfHealthyWorkers_FindNothing() => WorkerAddressChecks.Run(Fleet()).Should().BeEmpty();

    [Theory]
    [InlineData("two", "node-count", nameof(DoctorSeverity.Warning), "2 nodes", "add a third node")]
    [InlineData("four", "node-count", nameof(DoctorSeverity.Warning), "4 nodes", "remove a node")]
    [InlineData("one", "node-redundancy", nameof(DoctorSeverity.Warning), "a single node", "run three nodes")]
    [InlineData("down", "node-down", nameof(DoctorSeverity.Error), "node 3 at n3:7001: no answer", "start it")]
    [InlineData("down", "node-redundancy", nameof(DoctorSeverity.Error), "2 of 3 nodes are serving", "restart the nodes that are down")]
    [InlineData("directory", "node-directory", nameof(DoctorSeverity.Error), "another data directory", "readmit the node")]
    [InlineData("directory-in-words", "node-directory", nameof(DoctorSeverity.Error), "its data directory is not the one that was admitted", "readmit the node")]
    [InlineData("refused", "certificate", nameof(DoctorSeverity.Error), "node 3 at n3:7001: node 3 was refused: the certificate 'CN=n3' (serial 01) is valid from", "replace the node's certificate and key now, and the CA certificate")]
    [InlineData("refused-in-words", "certificate", nameof(DoctorSeverity.Error), "node 3 was refused: its certificate", "replace the node's certificate and key now, and the CA certificate")]
    [InlineData("waiting", "node-waiting", nameof(DoctorSeverity.Error), "node 3 at n3:7001: for a leader", "see its log")]
    [InlineData("leaderless", "leader", nameof(DoctorSeverity.Error), "there is no leader", "check that a majority of the nodes are running")]
    [InlineData("clock-ahead", "clock", nameof(DoctorSeverity.Error), "2.1 s off", "chrony")]
    [InlineData("clock-behind", "clock", nameof(DoctorSeverity.Error), "-2.1 s off", "chrony")]
    [InlineData("disk-low", "disk", nameof(DoctorSeverity.Warning), "5 GiB of 100 GiB free", "free up space")]
    [InlineData("disk-full", "disk", nameof(DoctorSeverity.Error), "of 100 GiB free", "free up space")]
    [InlineData("certificate-soon", "certificate", nameof(DoctorSeverity.Warning), "the certificate of node 3 at n3:7001 expires 2026-01-07 23:59:59Z", "without a restart")]
    [InlineData("certificate-now", "certificate", nameof(DoctorSeverity.Error), "expires 2026-01-01 23:59:59Z", "replace the node's certificate")]
    [InlineData("certificate-ended", "certificate", nameof(DoctorSeverity.Error), "expired 2025-12-31 23:59:59Z", "replace the node's certificate")]
    [InlineData("lag", "lag", nameof(DoctorSeverity.Warning), "node 3 is 10001 log entries behind", "its disk or its network")]
    [InlineData("loopback", "advertised", nameof(DoctorSeverity.Error), "node 3 tells clients to dial 127.0.0.1:9190", "-advertise-grpc-addr")]
    [InlineData("same-address", "advertised", nameof(DoctorSeverity.Error), "nodes 2 and 3 advertise the same address n2:9190", "its own -advertise-grpc-addr")]
    [InlineData("notice", "noticed", nameof(DoctorSeverity.Error), "two workers register with the same raft address w1:9191", "see the log of node 3")]
    [InlineData("spelling", "advertised", nameof(DoctorSeverity.Error), "the same address n2:9190, also spelt N2.:09190", "its own -advertise-grpc-addr")]
    [InlineData("all-held-back", "feature-level", nameof(DoctorSeverity.Warning), "stays at feature level 2, although this version supports level 3", "without -max-feature-level")]
    [InlineData("held-back", "feature-level", nameof(DoctorSeverity.Warning), "stays at feature level 1: node 3 supports no higher level", "upgrade it")]
    [InlineData("version", "version", nameof(DoctorSeverity.Warning), "1.0 on 1, 2; 1.1 on 3", "finish the upgrade")]
    public void NodeChecks_DriverWithAProblem_SayWhatToDo(
        string problem, string check, string severity, string what, string remedy) =>
        ShouldHaveFinding(NodeChecks.Run(Driver(problem)), check, severity, what, remedy);

    [Theory]
    [InlineData(-1, nameof(DoctorSeverity.Error), "anna.pem expired ", "request a new certificate")]
    [InlineData(23, nameof(DoctorSeverity.Error), "anna.pem expires ", "request a new certificate")]
    [InlineData(25, nameof(DoctorSeverity.Warning), "anna.pem expires ", "every node rejects your calls")]
    [InlineData(167, nameof(DoctorSeverity.Warning), "anna.pem expires ", "every node rejects your calls")]
    public async Task CertificateChecks_CallersCertificateExpiresSoon_ReportTheExpiry(int hours, string severity, string what, string expectedRemedy)
    {
        await using var authority = TestAuthority.Create();
        var (file, _) = authority.Issue("anna", "vectron://1/operator/anna", DateTimeOffset.UtcNow.AddDays(8));

        var findings = CertificateChecks.CheckCaller(file, DateTimeOffset.UtcNow.AddDays(8).AddHours(-hours).ToUnixTimeMilliseconds());

        var finding = findings.Should().ContainSingle().Which;
        finding.Severity.ToString().Should().Be(severity);
        $"{finding.What}; {finding.Remedy}".Should().Contain(what).And.Contain(expectedRemedy);
    }

    [Fact]
    public async Task CertificateChecks_LongLivedOrMissingCertificate_FindNothing()
    {
        await using var authority = TestAuthority.Create();
        var (file, _) = authority.Issue("anna", "vectron://1/operator/anna", DateTimeOffset.UtcNow.AddDays(8));
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

        CertificateChecks.CheckCaller(file, now).Should().BeEmpty();
        CertificateChecks.CheckCaller(null, now).Should().BeEmpty();
        CertificateChecks.CheckCaller(file + ".gone", now).Should().BeEmpty();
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
    public void NodeChecks_JustWithinTheLimits_FindNothing(string borderline) => NodeChecks.Run(Driver(borderline)).Should().BeEmpty();

    [Theory]
    [InlineData("loopback", "advertised", nameof(DoctorSeverity.Error), "worker 4 registered as 127.0.0.1:1 and w4:2", "announce a name")]
    [InlineData("loopback-raft", "advertised", nameof(DoctorSeverity.Error), "worker 4 registered as w4:1 and localhost:2", "announce a name")]
    [InlineData("same-address", "advertised", nameof(DoctorSeverity.Error), "workers 3 and 4 registered the same address w3:1", "its own address")]
    public void WorkerAddressChecks_WorkersWithAProblem_SayWhatToDo(
        string problem, string check, string severity, string what, string remedy) =>
        ShouldHaveFinding(WorkerAddressChecks.Run(Fleet(problem)), check, severity, what, remedy);

    [Theory]
    [InlineData("one-machine")]
    public void WorkerAddressChecks_JustWithinTheLimits_FindNothing(string borderline) => WorkerAddressChecks.Run(Fleet(borderline)).Should().BeEmpty();

    [Fact]
    public void WorkerAddressChecks_OfAWorkerThatCameBackWithANewDisk_ReportNoAddressConflict() =>
        WorkerAddressChecks.Run(Fleet("replaced")).Should().NotContain(finding => finding.Check == "advertised");

    [Theory]
    [InlineData("w1:9191", "W1:9191", true)]
    [InlineData("w1.example:9191", "w1.example.:9191", true)]
    [InlineData("localhost:9191", "127.0.0.1:9191", true)]
    [InlineData("[fd00::1]:9191", "[FD00:0:0::01]:9191", true)]
    [InlineData("10.0.0.1:9191", "[::ffff:10.0.0.1]:9191", true)]
    [InlineData("w1:9191", "w1:9192", false)]
    [InlineData("w1:9191", "w2:9191", false)]
    public void WorkerAddressChecks_OfRaftAddressesThatDifferOnlyInSpelling_ReportBothAddresses(string firstAddress, string secondAddress, bool areSame)
    {
        var picture = Fleet("replaced");
        var workers = picture.Workers.Values.Where(worker => worker.State != "retired").ToArray();
        (workers[0].RaftAddress, workers[1].RaftAddress) = (firstAddress, secondAddress);

        WorkerAddressChecks.Run(picture).Any(finding => finding.What.Contains($"{firstAddress}, also spelt {secondAddress}", StringComparison.Ordinal)).Should().Be(areSame);
    }

    [Fact]
    public void ReportedHealth_OfAFinding_KeepsEveryField()
    {
        var reported = new HealthFinding
        {
            Check = "worker-down",
            Severity = "error",
            Problem = "worker 4 is silent",
            Outlook = "Repair starts in 4 min.",
            Advice = "start it",
            WorkerIds = { 4 },
            ShardIds = { 7, 8 },
        };

        ReportedHealth.FindingsOf(new ClusterHealth { Findings = { reported } }).Should().ContainSingle().Which.Should().BeEquivalentTo(
            new DoctorFinding(DoctorSeverity.Error, "worker-down", "worker 4 is silent", "start it") { Outlook = "Repair starts in 4 min.", WorkerIds = [4], ShardIds = [7, 8] });
    }

    [Fact]
    public void ReportedHealth_OfAnOlderNode_IsUnknown() =>
        ShouldHaveFinding(ReportedHealth.FindingsOf(null), "health-unknown", nameof(DoctorSeverity.Warning), "too old", "--address");

    private static void ShouldHaveFinding(IEnumerable<DoctorFinding> findings, string check, string severity, string what, string remedy)
    {
        var finding = findings.Should().ContainSingle(found => found.Check == check).Which;
        finding.Severity.ToString().Should().Be(severity);
        finding.What.Should().Contain(what);
        finding.Remedy.Should().Contain(remedy);
    }
}
