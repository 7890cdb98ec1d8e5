using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Members;

public sealed class MembersReportTests
{
    [Theory]
    [InlineData("", 0L)]
    [InlineData("does not answer", null)]
    public void Figures_AreNullOnlyIfTheNodeDidNotRespond(string problem, long? expected)
    {
        var status = new GetClusterStatusResponse
        {
            Nodes = { new NodeStatus { NodeId = 1, Member = true, Problem = problem } },
        };

        var row = MembersReport.Of(status).Nodes.Single();

        long?[] figures =
            [row.Term, row.Index, row.SnapshotIndex, row.ClockOffsetMs, row.DiskFreeBytes, row.DiskTotalBytes];
        figures.Should().AllSatisfy(figure => figure.Should().Be(expected));
    }
}
