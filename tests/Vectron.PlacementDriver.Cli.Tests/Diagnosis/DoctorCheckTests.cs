using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing;
using static Vectron.PlacementDriver.Cli.Tests.Diagnosis.DoctorSamples;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary>Each finding of <c>doctor</c> appears only when its condition holds, and says what to do.</summary>
public sealed class DoctorCheckTests
{
    [Fact]
    public void NodeChecks_OfAHealthyDriver_FindNothing() => CheckNodes(CreateClusterStatus()).Should().BeEmpty();

    [Fact]
    public void WorkerAddressChecks_OfHealthyWorkers_FindNothing() => CheckWorkerAddresses(CreateClusterPicture()).Should().BeEmpty();

    // In the "text-only" variants, the node runs the first release, which describes a problem without giving its kind.
    // In the "waiting" variant, node 3 is waiting for a leader. The finding quotes the node's own text, "for a leader".
    [Theory]
    [InlineData("two", "node-count", nameof(DoctorSeverity.Warning), "2 nodes", "add a third node")]
    [InlineData("four", "node-count", nameof(DoctorSeverity.Warning), "4 nodes", "remove a node")]
    [InlineData("one", "node-redundancy", nameof(DoctorSeverity.Warning), "a single node", "run three nodes")]
    [InlineData("down", "node-down", nameof(DoctorSeverity.Error), "node 3 at n3:7001: no answer", "start it")]
    [InlineData("down", "node-redundancy", nameof(DoctorSeverity.Error), "2 of 3 nodes are serving", "stop no")]
    [InlineData("directory", "node-directory", nameof(DoctorSeverity.Error), "another data directory", "readmit the node")]
    [InlineData("refused", "certificate", nameof(DoctorSeverity.Error),
        "node 3 at n3:7001: node 3 was refused: the certificate 'CN=n3' (serial 01) is valid from",
        "Replace the CA certificate too")]
    [InlineData("waiting", "node-waiting", nameof(DoctorSeverity.Error), "node 3 at n3:7001: for a leader", "see its log")]
    [InlineData("leaderless", "leader", nameof(DoctorSeverity.Error), "there is no leader", "check that a majority of the nodes are running")]
    [InlineData("cut-off", "leader", nameof(DoctorSeverity.Error), "node 3 does not hear from the leader, node 1", "the leader can connect")]
    [InlineData("disk-slow", "disk-slow", nameof(DoctorSeverity.Warning), "the disk of node 3 at n3:7001 is slow: writes took 260 ms", "a faster disk")]
    [InlineData("busy", "node-overloaded", nameof(DoctorSeverity.Warning), "processor time: it used 2", "CPU limit")]
    [InlineData("full-heap", "node-down", nameof(DoctorSeverity.Error), "silent", "relieve its overload")]
    [InlineData("full-heap", "node-overloaded", nameof(DoctorSeverity.Warning), "lacks memory", "more memory")]
    [InlineData("clock-ahead", "clock", nameof(DoctorSeverity.Error), "2.1 s off", "chrony")]
    [InlineData("clock-behind", "clock", nameof(DoctorSeverity.Error), "-2.1 s off", "chrony")]
    [InlineData("disk-low", "disk", nameof(DoctorSeverity.Warning), "5 GiB of 100 GiB free", "free up space")]
    [InlineData("disk-full", "disk", nameof(DoctorSeverity.Error), "of 100 GiB free", "free up space")]
    [InlineData("certificate-expires-soon", "certificate", nameof(DoctorSeverity.Warning), "the certificate of node 3 at n3:7001 expires at 2026-01-07 23:59:59Z", "without a restart")]
    [InlineData("certificate-expires-today", "certificate", nameof(DoctorSeverity.Error),
        "expires at 2026-01-01 23:59:59Z", "vectron-pd certs renew")]
    [InlineData("certificate-expired", "certificate", nameof(DoctorSeverity.Error),
        "expired at 2025-12-31 23:59:59Z", "vectron-pd certs renew")]
    [InlineData("lag", "lag", nameof(DoctorSeverity.Warning), "node 3 is 1001 log entries behind", "its disk or its network")]
    [InlineData("loopback", "advertised", nameof(DoctorSeverity.Error), "node 3 tells clients to dial 127.0.0.1:9190", "-advertise-grpc-addr")]
    [InlineData("same-address", "advertised", nameof(DoctorSeverity.Error), "nodes 2 and 3 advertise the same address n2:9190", "its own -advertise-grpc-addr")]
    [InlineData("notice", "noticed", nameof(DoctorSeverity.Error), "two workers register with the same raft address w1:9191", "see the log of node 3")]
    [InlineData("spelling", "advertised", nameof(DoctorSeverity.Error), "the same address n2:9190, also written as N2.:09190", "its own -advertise-grpc-addr")]
    [InlineData("all-at-lower-level", "feature-level", nameof(DoctorSeverity.Warning), "stays at feature level 2, although this version supports level 3", "without -max-feature-level")]
    [InlineData("one-at-lower-level", "feature-level", nameof(DoctorSeverity.Warning), "stays at feature level 1: these nodes do not support a higher level or do not answer: node 3", "upgrade each listed node")]
    [InlineData("version", "version", nameof(DoctorSeverity.Warning), "3.0.0 on node 1, node 2; 3.1.0 on node 3",
        "finish the upgrade")]
    public void NodeChecks_DriverWithAProblem_ReportTheProblemAndARemedy(
        string variant, string check, string severity, string expectedProblem, string expectedRemedy) =>
        ShouldHaveFinding(CheckNodes(CreateClusterStatus(variant)), check, severity, expectedProblem, expectedRemedy);

    [Theory]
    [InlineData(-1, nameof(DoctorSeverity.Error), "anna.pem expired ", "request a new certificate")]
    [InlineData(23, nameof(DoctorSeverity.Error), "anna.pem expires ", "request a new certificate")]
    [InlineData(25, nameof(DoctorSeverity.Warning), "anna.pem expires ", "every node rejects your calls")]
    [InlineData(167, nameof(DoctorSeverity.Warning), "anna.pem expires ", "every node rejects your calls")]
    public async Task CertificateChecks_ClientCertificateExpiresSoon_ReportTheExpiry(int hoursUntilExpiry, string severity, string expectedProblem, string expectedRemedy)
    {
        await using var authority = TestAuthority.Create();
        var (certificatePath, _) = authority.IssueCertificateFiles("anna", "vectron://1/operator/anna", DateTimeOffset.UtcNow.AddDays(8));

        var findings = CertificateChecks.CheckClientCertificate(certificatePath, DateTimeOffset.UtcNow.AddDays(8).AddHours(-hoursUntilExpiry).ToUnixTimeMilliseconds());

        var finding = findings.Select(DoctorFinding.Of).Should().ContainSingle().Which;
        finding.Severity.ToString().Should().Be(severity);
        $"{finding.What}; {finding.Remedy}".Should().Contain(expectedProblem).And.Contain(expectedRemedy);
    }

    [Fact]
    public async Task CertificateChecks_LongLivedOrMissingCertificate_FindNothing()
    {
        await using var authority = TestAuthority.Create();
        var (certificatePath, _) = authority.IssueCertificateFiles("anna", "vectron://1/operator/anna", DateTimeOffset.UtcNow.AddDays(8));
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

        CertificateChecks.CheckClientCertificate(certificatePath, now).Should().BeEmpty();
        CertificateChecks.CheckClientCertificate(null, now).Should().BeEmpty();
        CertificateChecks.CheckClientCertificate(certificatePath + ".gone", now).Should().BeEmpty();
    }

    [Theory]
    [InlineData("clock-within-limit")]
    [InlineData("clock-uncertain")]
    [InlineData("disk-enough")]
    [InlineData("disk-unknown")]
    [InlineData("lag-small")]
    [InlineData("certificate-expires-later")]
    [InlineData("one-machine")]
    [InlineData("non-member")]
    public void NodeChecks_JustWithinTheLimits_FindNothing(string variant) => CheckNodes(CreateClusterStatus(variant)).Should().BeEmpty();

    [Theory]
    [InlineData("loopback", "advertised", nameof(DoctorSeverity.Error), "worker 4 registered the addresses 127.0.0.1:1 and w4:2", "announce a name")]
    [InlineData("loopback-raft", "advertised", nameof(DoctorSeverity.Error), "worker 4 registered the addresses w4:1 and localhost:2", "announce a name")]
    [InlineData("same-address", "advertised", nameof(DoctorSeverity.Error), "workers 3 and 4 registered the same address w3:1", "its own address")]
    public void WorkerAddressChecks_WorkersWithAProblem_ReportTheProblemAndARemedy(
        string variant, string check, string severity, string expectedProblem, string expectedRemedy) =>
        ShouldHaveFinding(CheckWorkerAddresses(CreateClusterPicture(variant)), check, severity, expectedProblem, expectedRemedy);

    [Theory]
    [InlineData("one-machine")]
    public void WorkerAddressChecks_AllWorkersOnOneMachine_FindNothing(string variant) => CheckWorkerAddresses(CreateClusterPicture(variant)).Should().BeEmpty();

    [Fact]
    public void WorkerAddressChecks_OfAWorkerThatCameBackWithANewDisk_ReportNoAddressConflict() =>
        CheckWorkerAddresses(CreateClusterPicture("replaced")).Should().NotContain(finding => finding.Check == "advertised");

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
        var picture = CreateClusterPicture("replaced");
        var workers = picture.Workers.Values.Where(worker => worker.State != "retired").ToArray();
        (workers[0].RaftAddress, workers[1].RaftAddress) = (firstAddress, secondAddress);

        CheckWorkerAddresses(picture).Any(finding => finding.What.Contains($"{firstAddress}, also written as {secondAddress}", StringComparison.Ordinal)).Should().Be(areSame);
    }

    [Fact]
    public void DoctorFinding_ConvertingAFinding_PreservesEveryField()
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

        DoctorFinding.Of(reported).Should().BeEquivalentTo(
            new DoctorFinding(DoctorSeverity.Error, "worker-down", "worker 4 is silent", "start it") { Outlook = "Repair starts in 4 min.", WorkerIds = [4], ShardIds = [7, 8] });
    }

    [Fact]
    public void Report_MarksAndCountsRisksAsThePageDoes()
    {
        HealthFinding[] findings =
        [
            new() { Severity = "warning", Problem = "no backups" },
            new() { Severity = "warning", Problem = "one node", Degrades = true },
            new() { Severity = "error", Problem = "no workers", Degrades = true },
        ];
        using var output = new StringWriter();

        new DoctorReport([.. findings.Select(DoctorFinding.Of)]).Render(Terminal.Create(output, isRedirected: true));

        output.ToString().TrimEnd().Split(Environment.NewLine).Should().Equal(
            "warning (risk) no backups", "warning one node", "error   no workers", "2 problems, 1 risk found");
    }

    [Fact]
    public void WorkerAddressChecks_ManyFindings_ListTwentyAndCountTheRest()
    {
        var findings = AddressCheckers.CheckWorkers([.. Enumerable.Range(1, 50).Select(id => new WorkerAddresses((ulong)id, $"localhost:{id}", $"w{id}:2", IsRetired: false))]);

        (findings.Length, findings.Sum(finding => finding.Count), findings[^1].Severity).Should().Be((21, 50, "error"));
    }

    private static IEnumerable<DoctorFinding> CheckNodes(GetClusterStatusResponse status) => NodeCheckerList.Run(status).Select(DoctorFinding.Of);

    private static IEnumerable<DoctorFinding> CheckWorkerAddresses(ClusterPicture picture)
    {
        var addresses = picture.Workers.Values.Select(worker => new WorkerAddresses(
            worker.WorkerId, worker.GrpcAddress, worker.RaftAddress, IsRetired: worker.State == "retired"));
        return AddressCheckers.CheckWorkers(addresses.ToArray()).Select(DoctorFinding.Of);
    }

    private static void ShouldHaveFinding(IEnumerable<DoctorFinding> findings, string check, string severity, string expectedProblem, string expectedRemedy)
    {
        var finding = findings.Should().ContainSingle(found => found.Check == check).Which;
        finding.Severity.ToString().Should().Be(severity);
        finding.What.Should().Contain(expectedProblem);
        finding.Remedy.Should().Contain(expectedRemedy);
    }
}
