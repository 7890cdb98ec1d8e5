using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Output;

public sealed class DryRunReportTests
{
    [Theory]
    [InlineData(false, null)]
    [InlineData(true, true)]
    public void WouldChange_IfANodeDoesNotSay_IsNeverFalse(bool other, bool? expected) =>
        DryRunReport.Of([new(), new() { WouldChange = other }], []).WouldChange.Should().Be(expected);

    [Fact]
    public void Render_PlanWithSeveralLines_PrefixesOnlyTheFirstLine()
    {
        var response = new DryRunResponse
        {
            Revision = 7,
            Sentences = { "worker 1: now draining" },
            // Sample text: no further move can start now, and the plan leaves out 8 moves that are already in progress.
            Plan = { "Nothing more begins now.", "Not counted: 8 moves on the way already." },
        };
        using var writer = new StringWriter();
        var console = Terminal.Create(writer, isRedirected: true);

        DryRunReport.Of([response], []).Render(console);

        writer.ToString().Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Should().Equal(
            "worker 1: now draining",
            "The plan would be: Nothing more begins now.",
            "Not counted: 8 moves on the way already.",
            "dry run: nothing was changed");
    }

    [Fact]
    public void Render_OneReasonForSeveralWaits_WritesItOnce()
    {
        const string Reason = "Worker 2 is silent. Unless it returns, repair starts in";
        var response = new DryRunResponse
        {
            Plan = { $"Shards have too few replicas. Shard 1 is waiting. {Reason} 20 s.", $"The drain would have to wait. Shard 3 is waiting. {Reason} 20 s." },
            Warnings =
            {
                $"Moves cannot fix this yet. Shard 3 is waiting. {Reason} 20 s.",
                "Shard 4 is waiting. Worker 5 is silent.",
            },
            WaitReasons = { $"{Reason} 20 s.", "Worker 5 is silent." },
        };
        using var writer = new StringWriter();

        DryRunReport.Of([response], []).Render(Terminal.Create(writer, isRedirected: true));

        writer.ToString().Should().Contain(Reason, Exactly.Once()).And.Contain("The reason is the same as above.", Exactly.Twice()).And.Contain("Worker 5 is silent.");
    }
}
