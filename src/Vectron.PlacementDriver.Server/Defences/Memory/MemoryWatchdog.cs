using System.Runtime.ExceptionServices;
using Vectron.PlacementDriver.Server.Hosting;

namespace Vectron.PlacementDriver.Server.Defences.Memory;

/// <summary>
/// Ends the process when its heap is exhausted. That can hit any thread, and libraries catch the
/// exception. A node would then stay without its listener, its timers or Raft, and still pass <c>/healthz</c>.
/// </summary>
/// <remarks>The watchdog has its own thread, which allocates nothing.</remarks>
internal static class MemoryWatchdog
{
    /// <summary>How long a node may go on, so that its waiting log lines are written.</summary>
    public static readonly TimeSpan NodeGracePeriod = TimeSpan.FromMilliseconds(200);

    /// <summary>How long an offline command may go on, so that it can delete its temporary files.</summary>
    public static readonly TimeSpan CommandGracePeriod = TimeSpan.FromSeconds(10);

    private static readonly ManualResetEvent Exhausted = new(initialState: false);

    /// <summary>Starts to watch this process.</summary>
    public static void Start(TimeSpan gracePeriod)
    {
        var lastLine = LackOfMemory.FullHeapLine;
        var exhausted = Exhausted;
        var detector = new ThrashingDetector();
        AppDomain.CurrentDomain.FirstChanceException += OnException;

        // The handler runs before the runtime allocates anything, but only the event covers the main thread.
        ExceptionHandling.SetUnhandledExceptionHandler(ExitIfOutOfMemory);
        AppDomain.CurrentDomain.UnhandledException +=
            (_, unhandled) => ExitIfOutOfMemory(unhandled.ExceptionObject as Exception);
        new Thread(Watch) { IsBackground = true, Name = "Memory watchdog" }.Start();

        void Watch()
        {
            using var neverSet = new ManualResetEvent(initialState: false);
            WaitUntilOutOfMemory(exhausted, detector);
            _ = neverSet.WaitOne(gracePeriod);
            FatalExit.Now(lastLine);
        }
    }

    /// <summary>Ends the process if a failure is for lack of memory. Otherwise returns false.</summary>
    public static bool ExitIfOutOfMemory(Exception? failure)
    {
        if (LackOfMemory.IsCauseOf(failure))
        {
            FatalExit.Now(LackOfMemory.LastLine);
        }

        return false;
    }

    // With a completely full heap, the runtime cannot even report an exception. It then only keeps collecting.
    private static void WaitUntilOutOfMemory(WaitHandle exhausted, ThrashingDetector detector)
    {
        var time = TimeProvider.System;
        while (!detector.IsThrashing)
        {
            var startTimestamp = time.GetTimestamp();
            var pausedBefore = GC.GetTotalPauseDuration();
            var collectionsBefore = GC.CollectionCount(GC.MaxGeneration);
            if (exhausted.WaitOne(ThrashingDetector.SampleInterval))
            {
                return;
            }

            var paused = GC.GetTotalPauseDuration() - pausedBefore;
            var collections = GC.CollectionCount(GC.MaxGeneration) - collectionsBefore;
            detector.AddSample(time.GetElapsedTime(startTimestamp), paused, collections);
        }
    }

    private static void OnException(object? sender, FirstChanceExceptionEventArgs thrown)
    {
        // The same exception reports a limit on threads, or an absurd length in damaged input. The node survives those.
        if (thrown.Exception is OutOfMemoryException && LackOfMemory.WasHeapFull())
        {
            _ = Exhausted.Set();
        }
    }
}
