namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

public sealed class SurfaceFileTests
{
    [Fact]
    public void Compare_WithAddedLines_ReportsNoDifferences() =>
        SurfaceFile.Compare(["a: 1"], ["a: 1", "b: 2"]).Should().BeEmpty();

    [Fact]
    public void Compare_WithRemovedOrChangedLines_ReportsEachLine() =>
        SurfaceFile.Compare(["a: 1", "b: 2", "c: 3"], ["a: 1", "b: 3"]).Should().Be("  changed: b: 2  is now  3\n  removed: c: 3\n");
}
