using Vectron.PlacementDriver.Cli.Output;

namespace Vectron.PlacementDriver.Cli.Tests.Output;

public sealed class ProgressDisplayTests
{
    [Fact]
    public void Lines_ForACountdownThatStalls_AreSeldomAndNeverRepeated()
    {
        var (lines, time) = (new List<string>(), new ManualClock());
        var report = ProgressDisplay.CreateLines("replicas", lines.Add, time);

        for (var second = 0; second < 600; second++)
        {
            report(Math.Max(100 - second, 35));
            time.Seconds++;
        }

        lines.Should().Equal("replicas: 100 left", "replicas: 70 left", "replicas: 40 left", "replicas: 35 left");
    }
}
