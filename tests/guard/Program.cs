using Drcm.Node.Protection.Guarding;
using Drcm.TestGuard;

// The guard of drcmd, on a host that it cannot reset.
return args is ["guard", "--run-dir", var runDir]
    ? GuardProcess.Run(args[1..], (memory, log) => FenceOfFiles.In(runDir, memory, log))
    : 2;
