using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using static Vectron.PlacementDriver.Cli.Tests.Diagnosis.DoctorSamples;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary>The advice about a node fits the cause of its problem.</summary>
public sealed class NodeAdviceTests
{
    private const string WrongDirectory = "its data directory is not the one that was admitted";

    [Theory]
    [InlineData(NodeCallFailure.UnknownHost, "DNS", false)]
    [InlineData(NodeCallFailure.TimedOut, "firewall", false)]
    [InlineData(NodeCallFailure.NoRoute, "its machine", false)]
    [InlineData(NodeCallFailure.CallerCertificate, "it runs: check the certificate", false)]
    [InlineData(NodeCallFailure.ErrorAnswer, "a program runs", false)]
    [InlineData(NodeCallFailure.ConnectionRefused, "full disk", true)]
    [InlineData(NodeCallFailure.Closed, "if it runs", true)]
    public void SilentNode_GetsAdviceForHowTheCallFailed(NodeCallFailure failure, string advice, bool mentionsStart)
    {
        var status = CreateClusterStatus("down");
        status.Nodes[2].CallFailure = failure;

        var allAdvice = string.Join('\n', NodeCheckerList.Run(status).Select(finding => finding.Advice));

        allAdvice.Should().Contain(advice);
        allAdvice.Contains("start", StringComparison.Ordinal).Should().Be(mentionsStart);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1L << 30, false)]
    public void EndedNode_WhoseDiskWasFull_NeedsSpaceFirst(long lastFreeBytes, bool wasFull)
    {
        var status = CreateClusterStatus("down");
        status.Nodes[2].CallFailure = NodeCallFailure.ConnectionRefused;
        status.Nodes[2].LastDiskFreeBytes = lastFreeBytes;

        var finding = Find(status, "node-down");

        finding.Problem.Contains("its disk had only", StringComparison.Ordinal).Should().Be(wasFull);
        finding.Advice.Contains("first grow the volume", StringComparison.Ordinal).Should().Be(wasFull);
    }

    [Theory]
    [InlineData(NodeProblem.OtherDirectory, "salvage")]
    [InlineData(NodeProblem.Silent, "bring the other nodes back")]
    public void EmptyNode_WithoutALeader_IsNotAdvisedAReadmission(NodeProblem secondProblem, string advice)
    {
        var status = CreateClusterStatus("directory");
        (status.LeaderNodeId, status.Nodes[0].Role) = (0, "candidate");
        (status.Nodes[1].Problem, status.Nodes[1].ProblemKind) = ("missing", secondProblem);
        status.Nodes[2].Problem = $"{WrongDirectory}. Restore that directory, or readmit node 3 with incarnation a1";

        var finding = Find(status, "node-directory");

        finding.Problem.Should().EndWith(WrongDirectory);
        finding.Advice.Should().Contain(advice).And.NotContain("readmit");
    }

    [Theory]
    [InlineData(1, "1", true, true)]
    [InlineData(2, "1", false, true)]
    [InlineData(2, "2", true, false)]
    [InlineData(1, "3", false, false)]
    [InlineData(1, "1 2 3", false, false)]
    public void SlowDisk_GetsTheStepsThatHelpAtOnce(ulong leaderId, string slowIds, bool handsOver, bool reorders)
    {
        var status = CreateClusterStatus();
        status.LeaderNodeId = leaderId;
        foreach (var node in status.Nodes.Where(node => slowIds.Contains($"{node.NodeId}", StringComparison.Ordinal)))
        {
            node.SlowDisk = "writes took 260 ms";
        }

        var advice = NodeCheckerList.Run(status).First(finding => finding.Check == "disk-slow").Advice;

        advice.Contains($"leader transfer {3 - leaderId}'", StringComparison.Ordinal).Should().Be(handsOver);
        advice.Contains("proxies prefer this node", StringComparison.Ordinal).Should().Be(reorders);
        advice.Should().Contain("a faster disk");
    }

    [Fact]
    public void NodeCertificate_WhoseAuthorityExpiresFirst_NamesTheAuthority()
    {
        var status = CreateClusterStatus("certificate-expires-soon");
        status.Nodes[2].ExpiringAuthority = "CN=mid";

        var finding = Find(status, "certificate");

        finding.Problem.Should().StartWith("the authority 'CN=mid' of the certificate of node 3");
        finding.Advice.Should().StartWith("renew the authority's certificate");
    }

    [Theory]
    [InlineData("", new long[] { 0, -60_000, -60_000 }, "node 1 at n1:7001 is 60.0 s off", new ulong[] { 1 })]
    [InlineData("", new long[] { 0, 60_000, 0 }, "node 2 at n2:7001 is 60.0 s off", new ulong[] { 2 })]
    [InlineData("", new long[] { 0, 9_000, -9_000 }, "differ by up to 18.0 s", new ulong[] { 1, 2, 3 })]
    [InlineData("down", new long[] { 0, 9_000, 0 }, "differ by up to 9.0 s", new ulong[] { 1, 2 })]
    public void WrongClock_IsBlamedOnlyIfTheOthersAgree(string variant, long[] offsetsMs, string problem, ulong[] ids)
    {
        var status = CreateClusterStatus(variant);
        foreach (var (node, offsetMs) in status.Nodes.Zip(offsetsMs))
        {
            node.ClockOffsetMs = offsetMs;
        }

        var finding = MachineCheckers.CheckClocks(status).Should().ContainSingle().Subject;

        finding.Problem.Should().Contain(problem);
        finding.NodeIds.Should().Equal(ids);
    }

    private static HealthFinding Find(GetClusterStatusResponse status, string check) =>
        NodeCheckerList.Run(status).Last(finding => finding.Check == check);
}
