using Vectron.PlacementDriver.CommandLine;

namespace Vectron.PlacementDriver.Cli.Tests.Usage;

public sealed class DurationsTests
{
    [Theory]
    [InlineData("500ms", 500)]
    [InlineData("1.5s", 1_500)]
    [InlineData(".5s", 500)]
    [InlineData("1.5m", 90_000)]
    [InlineData("2h", 7_200_000)]
    [InlineData("1h30m", 5_400_000)]
    [InlineData("480h", 1_728_000_000)]
    [InlineData("7d", 604_800_000)]
    [InlineData("1.5d", 129_600_000)]
    [InlineData("1d12h", 129_600_000)]
    public void Parse_ValidText_ReturnsTheDuration(string text, double expectedMilliseconds) =>
        Durations.Parse(text)!.Value.TotalMilliseconds.Should().Be(expectedMilliseconds);

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("5")]
    [InlineData("s")]
    [InlineData("0s")]
    [InlineData("-5s")]
    [InlineData("5 s")]
    [InlineData("1s\n")]
    [InlineData("1e9h")]
    [InlineData("481h")]
    [InlineData("21d")]
    [InlineData("d")]
    public void Parse_InvalidOrOutOfRangeText_ReturnsNull(string? text) => Durations.Parse(text).Should().BeNull();
}
