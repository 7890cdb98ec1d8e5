using Grpc.Core;

namespace Vectron.PlacementDriver.Client.Tests;

public sealed class PlacementDriverExceptionTests
{
    [Theory]
    [InlineData("", "the call failed: DeadlineExceeded")]
    [InlineData("no leader", "the call failed: DeadlineExceeded: no leader")]
    public void FormatMessage_AppendsDetailOnlyIfPresent(string detail, string expected) =>
        PlacementDriverException.FormatMessage("the call failed", StatusCode.DeadlineExceeded, detail).Should().Be(expected);
}
