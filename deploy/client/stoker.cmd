@echo off
rem Stoker's command for Windows. It needs Java 25.
rem It has no blocks in parentheses, because a folder's name may hold a closing one.
setlocal EnableExtensions DisableDelayedExpansion

if not exist "%~dp0..\lib\java.options" goto incomplete

set "_java=java.exe"
set "NoDefaultCurrentDirectoryInExePath=1"
if not defined JAVA_HOME goto check
set "_java=%JAVA_HOME:"=%\bin\java.exe"

:check
"%_java%" -fullversion 2>&1 | "%SystemRoot%\System32\findstr.exe" /r /c:"version .2[5-9]" /c:"version .[3-9][0-9]" >nul
if errorlevel 1 goto nojava

set "_heap="
if defined STOKER_HEAP set "_heap=-Xmx%STOKER_HEAP%"
"%_java%" "@%~dp0..\lib\java.options" "-Dstoker.home=%~dp0." %_heap% %STOKER_JAVA_OPTS% -cp "%~dp0..\lib\*" io.stoker.cli.Main %*
exit /b %ERRORLEVEL%

:incomplete
>&2 echo stoker: "%~dp0.." holds no complete Stoker. Unpack the archive again, and add its bin folder to PATH.
exit /b 1

:nojava
>&2 echo stoker: expected Java 25 or later at "%_java%". Install it, and set JAVA_HOME to its folder.
exit /b 1
