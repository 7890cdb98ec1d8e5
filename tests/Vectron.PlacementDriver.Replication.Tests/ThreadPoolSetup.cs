using System.Runtime.CompilerServices;

namespace Vectron.PlacementDriver.Replication.Tests;

/// <summary>A write blocks its thread, and all nodes share one thread pool, so the pool needs extra threads.</summary>
internal static class ThreadPoolSetup
{
    // A minimum in the project file could not be lowered again, which a simulation's process must do.
    [ModuleInitializer]
    internal static void AddThreads() => ThreadPool.SetMinThreads(32, 32);
}
