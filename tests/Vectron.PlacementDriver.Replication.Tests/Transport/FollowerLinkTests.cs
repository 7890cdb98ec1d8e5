using Grpc.Core;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

public sealed class FollowerLinkTests
{
    // The time of the boot must not count as the time of an answer.
    [Fact]
    public void SlowLink_IsAliveOnlyAfterItsFirstAnswer()
    {
        var link = new FollowerLink();
        var timeout = new RpcException(new Status(StatusCode.DeadlineExceeded, "timed out"));

        link.RecordFailure(timeout, FollowerLink.SmallRequestBytes + 1);
        link.IsAlive.Should().BeFalse();

        link.RecordAnswer(hasCaughtUp: false);
        link.IsAlive.Should().BeTrue();
    }
}
