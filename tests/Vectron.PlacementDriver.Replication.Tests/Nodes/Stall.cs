namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

/// <summary>Blocks the code under test until the test releases it.</summary>
internal sealed class Stall
{
    private readonly TaskCompletionSource entered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource released = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task Entered => entered.Task.WaitAsync(TestWait.Timeout);

    public Task WaitAsync()
    {
        _ = entered.TrySetResult();
        return released.Task.WaitAsync(TestWait.Timeout);
    }

    public void Release() => released.TrySetResult();
}
